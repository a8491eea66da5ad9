// See strike_script.h.
#include "nemesis/strikes/strike_script.h"

#include "harness/base/format.h"
#include "harness/run/clients/answers.h"
#include "harness/run/nodes/on_node.h"
#include "harness/run/sleep.h"
#include "nemesis/choice.h"
#include "workloads/types/data_types.h"

namespace cleave {
namespace {

constexpr std::chrono::milliseconds kPollOfStrikes{5};

int64_t NowInStrikes() { return std::chrono::steady_clock::now().time_since_epoch().count(); }

/// A transaction can be torn only if it writes several keys.
bool IsWideWrite(const Event& event) {
  if (!OnlySomeCallsWrite(event.f) || !event.value.is_array()) return !IsRead(event.f, event.value);
  std::set<Json> keys;
  for (const Json& step : event.value) {
    if (step.size() > 1 && ChangesData(event.f, Json::array({step}))) keys.insert(step[1]);
  }
  return keys.size() > 1;
}

StormStep::Kind StepOfStrike(const RequestFault& strike) {
  if (strike.kind == RequestFault::kStall) return StormStep::kPause;
  if (strike.kind == RequestFault::kAbsence) return StormStep::kAbsence;
  if (strike.kind == RequestFault::kLoseAnswer) return StormStep::kLostAnswer;
  if (!strike.Crashes()) return StormStep::kHold;
  return strike.death == RequestFault::kKill ? StormStep::kKill : StormStep::kPowerLoss;
}

std::vector<int> NodesOfStrike(const RequestFault& strike, int nodes) {
  using enum RequestFault::Kind;
  if (strike.kind == kHoldLink || strike.kind == kHoldPair || strike.kind == kLoseAnswer) {
    return {strike.sender(), strike.receiver()};
  }
  if (strike.kind == kHoldInbound) return {strike.receiver()};
  if (strike.kind != kHoldAll && strike.kind != kCrashAll) return {strike.sender()};
  std::vector<int> all(nodes);
  for (int node = 0; node < nodes; ++node) all[node] = node;
  return all;
}

}  // namespace

StrikeScript::StrikeScript(FaultContext& context, const asio::any_io_executor& executor,
                           const Fault* owner, StrikeSpace space, std::vector<RequestFault> given)
    : context_(context),
      owner_(owner),
      space_(std::move(space)),
      given_(std::move(given)),
      gate_(std::make_shared<StrikeGate>(context.StoreNodes())),
      timer_(executor) {
  if (!context.directory.empty()) rounds_file_.open(context.directory / kRoundsFile, std::ios::app);
}

void StrikeScript::Begin() {
  playing_ = true;
  context_.strikes->listener = [this](const Event& event) { Take(event); };
  asio::co_spawn(timer_.get_executor(), Play(),
                 [self = shared_from_this()](const std::exception_ptr& error) {
                   self->gate_->Open();
                   self->playing_ = false;
                   self->error_ = error;
                 });
}

asio::awaitable<void> StrikeScript::End() {
  const bool first = !std::exchange(ending_, true);
  context_.strikes->listener = nullptr;
  timer_.cancel();
  while (playing_) co_await Sleep(kPollOfStrikes);
  rounds_file_.close();
  if (first) Mark({StormStep::kEnd});
  // A script that has broken off may have left a node down.
  for (const auto& node : context_.cluster.nodes()) {
    context_.holds.Release(*node, owner_);
    co_await context_.holds.StartIfOwed(context_.target, *node);
  }
  if (error_) std::rethrow_exception(std::exchange(error_, nullptr));
}

void StrikeScript::AddEvidence(Evidence* evidence) const {
  const StrikeGate::Counts at_gate = gate_->counts();
  std::map<std::string, int64_t> counts = counts_;
  counts.insert({{"holds", at_gate.holds}, {"lost-answers", at_gate.lost_answers}});
  for (const auto& [name, count] : counts) {
    (*evidence)[name] = count;
    if (count > 0 && name != "rounds" && name != "at-messages") (*evidence)["effective"] = true;
  }
  if (space_.timeouts_ms.empty()) return;
  (*evidence)["timeouts-ms"] = space_.timeouts_ms;
  (*evidence)["needs-each-link"] = space_.needs_each_link;
}

asio::awaitable<void> StrikeScript::Play() {
  if (given_.empty()) co_await LearnTimeouts();
  for (int64_t place = 0; !ending_; ++place) {
    RequestFault strike;
    if (given_.empty()) {
      if (const auto busy = gate_->BusyLinks(); !busy.empty()) space_.pairs = busy;
      strike = DrawStrike(space_, place);
      strike.number = std::ssize(drawn_) + 1;
    } else {
      strike = given_[place % given_.size()];
    }
    co_await PlayRound(strike);
  }
}

asio::awaitable<void> StrikeScript::LearnTimeouts() {
  constexpr int64_t kLongestHold = 5 * kSecond;
  const int64_t patience = std::min(context_.strikes->op_timeout, kLongestHold);
  RequestFault strike = {.number = 1, .kind = RequestFault::kHoldAll};
  const std::set<Link> links = strike.Links(context_.StoreNodes());
  space_.pairs.assign(links.begin(), links.end());
  space_.timeouts_ms = {std::max<int64_t>(1, patience / 4 / kMillisecond)};  // if none shows
  co_await Rest();
  if (links.empty() || ending_) co_return;
  const int64_t began = NowInStrikes(), held_before = TimeInHistory() + requests_.LongWait();
  gate_->Hold(links, INT64_MAX);
  requests_.Listen();
  Mark({.kind = StormStep::kRound, .round = strike.number});
  StormStep step = {StormStep::kHold, {}, "All links were held until the open requests ended.", 1};
  for (int node = 0; node < context_.StoreNodes(); ++node)
    step.nodes.push_back(NodeAt(node).name());
  Mark(step);
  const Json line = {{"time", TimeInHistory()}, {"round", 1}, {"story", step.text}};
  rounds_file_ << DumpJson(line) << '\n';
  co_await Wait(requests_.AnyClients() ? 2 * requests_.LongWait() : patience / 2);
  const std::function<bool()> ended = [&] { return requests_.OpenSince(held_before) == 0; };
  co_await Wait(began + patience - NowInStrikes(), ended);
  gate_->Open();
  Mark({.kind = StormStep::kRelease, .round = strike.number});
  strike.ms = (NowInStrikes() - began) / kMillisecond;
  strike.pair = *links.begin();
  drawn_.push_back(strike);
  ++counts_["rounds"];
  std::vector<int64_t> waits = requests_.TakeWaitsMs();
  if (!ended()) waits.push_back(strike.ms);  // The store waits for as long as its client does.
  if (!waits.empty()) space_.timeouts_ms = TimeoutsBehind(std::move(waits));
  co_await Rest();
}

asio::awaitable<void> StrikeScript::PlayRound(RequestFault strike) {
  const std::set<std::string>& without = space_.without;
  if (without.contains("power-loss")) strike.death = RequestFault::kKill;
  gate_->SlowDown(without.contains("delay") ? 0 : strike.delay_ms, strike.seed);
  const std::vector<Node*> victims = VictimsOf(strike);
  if (!strike.DoesWithout(without) || !MayStop(victims)) co_return co_await Rest();
  Claim claim = victims.empty() ? nullptr : ClaimServers();
  // Work piles up before a slow node, so its death meets many requests between their phases.
  const bool ails = strike.kind == RequestFault::kAbsence;
  const int64_t lag = ails && !without.contains("delay") ? strike.ms * kMillisecond / 150 : 0;
  if (ails && context_.strikes->slows_disks) {
    const std::chrono::milliseconds slower(std::max<int64_t>(1, strike.delay_ms / 4));
    victims[0]->TroubleDisk({.kind = DiskTrouble::kSlow, .slower = slower});
  }
  if (lag > 0) gate_->SlowDownLinksTo(strike.sender(), lag);
  co_await Wait(4 * lag);
  auto springs = strike.message == 0 ? SpringAfterWrite(strike, lag) : Spring(strike);
  const bool at_message = co_await std::move(springs);
  if (ails && context_.strikes->slows_disks) victims[0]->HealDisk(DiskTrouble::kSlow);
  if (ending_ && !at_message) co_return;
  if (ending_ && !victims.empty()) co_return gate_->Open();
  Announce(strike, at_message);
  if (strike.Crashes()) {
    co_await Crash(strike, victims, std::move(claim));
  } else if (strike.kind == RequestFault::kStall) {
    co_await Stall(strike);
    claim.reset();
  } else if (strike.OnlyHolds()) {
    releases_.emplace(NowInStrikes() + strike.ms * kMillisecond, strike.number);
    // The next strike waits a little, so that requests on the other links overtake the held ones.
    if (strike.overlaps) co_return co_await Wait(strike.ms * kMillisecond / 10);
  }
  const bool alone = strike.kind == RequestFault::kHoldPair && releases_.size() == 1;
  const int64_t middle = TimeInHistory() + strike.ms * kMillisecond / 2;
  if (!releases_.empty()) co_await Wait(releases_.rbegin()->first - NowInStrikes());
  // In a store with a quorum, a held link blocks at most the clients of one node.
  const int of_one_node = context_.strikes->clients / context_.StoreNodes() + 1;
  if (alone) space_.needs_each_link = requests_.OpenSince(middle) > of_one_node + 1;
  co_await Rest();
  gate_->Open();
}

asio::awaitable<bool> StrikeScript::Spring(const RequestFault& strike) {
  const int64_t patience = 100 * kMillisecond + 2 * strike.message * strike.delay_ms * kMillisecond;
  const std::string& first = NodeAt(strike.pair.first).name();
  const auto sprung = std::make_shared<bool>(false);
  const std::function<void()> tell = [sprung, weak = weak_from_this(),
                                      executor = timer_.get_executor()] {
    asio::post(executor, [sprung, weak] {
      *sprung = true;
      if (const auto self = weak.lock()) self->timer_.cancel();
    });
  };
  bool aimed = false;
  at_event_ = [&](const Event& event, int64_t) {
    if (event.type != EventType::kInvoke) return;
    if (aimed || (event.node != first && requests_.HasClients(first))) return;
    aimed = true;
    gate_->Aim(strike, NowInStrikes(), tell);
  };
  const std::function<bool()> asked = [&aimed] { return aimed; };
  co_await Wait(requests_.AnyClients() ? patience : 0, asked);
  at_event_ = nullptr;
  if (!aimed) gate_->Aim(strike, NowInStrikes(), tell);  // A user's command hides its requests.
  // A single node sends no message, so the number stands for a part of the request's time.
  const bool alone = strike.pair.first == strike.pair.second;
  const std::function<bool()> came = [&sprung] { return *sprung; };
  co_await Wait(alone ? requests_.usual() * strike.message / 8 : patience, came);
  if (gate_->Disarm()) co_return true;
  if (!ending_) gate_->Spring(strike, NowInStrikes());
  co_return false;
}

asio::awaitable<bool> StrikeScript::SpringAfterWrite(const RequestFault& strike,
                                                     int64_t least_wait) {
  const int64_t patience = 300 * kMillisecond + 20 * least_wait;
  const std::string& victim = NodeAt(strike.sender()).name();
  bool sprung = false;
  at_event_ = [&](const Event& event, int64_t wait) {
    if (sprung || event.type != EventType::kOk || !IsWideWrite(event) || wait < least_wait) return;
    if (event.node == victim && strike.kind == RequestFault::kAbsence) return;
    sprung = true;
    gate_->Spring(strike, NowInStrikes());
  };
  const std::function<bool()> came = [&sprung] { return sprung; };
  co_await Wait(requests_.AnyClients() ? patience : 0, came);
  at_event_ = nullptr;
  if (!sprung && !ending_) gate_->Spring(strike, NowInStrikes());
  co_return sprung;
}

asio::awaitable<void> StrikeScript::Stall(const RequestFault& strike) {
  Node& node = NodeAt(strike.sender());
  try {
    node.Pause();
    counts_["pauses"] += HasStoppedProcess(node);
    gate_->Open();
    co_await Wait(strike.ms * kMillisecond);
  } catch (const std::runtime_error&) {  // A call on a slow disk has kept a thread from stopping.
    gate_->Open();
  }
  node.Resume();
  Mark({StormStep::kResume, {node.name()}, "", strike.number});
}

asio::awaitable<void> StrikeScript::Crash(const RequestFault& strike, std::vector<Node*> victims,
                                          Claim claim) {
  constexpr int64_t kLongestStart = 60 * kSecond;
  const int64_t until = NowInStrikes() + strike.ms * kMillisecond;
  std::erase_if(victims, [](const Node* node) { return !node->Running(); });
  for (Node* node : victims) {
    context_.holds.Hold(*node, owner_);
    co_await context_.holds.Start(context_.target, *node);  // It is owed from now on.
    co_await node->Kill();
  }
  for (Node* node : victims) {
    const PowerLoss loss = {strike.death == RequestFault::kTornPowerLoss, strike.seed};
    if (strike.death != RequestFault::kKill) co_await LosePowerOn(*node, loss);
    ++counts_[strike.death == RequestFault::kKill ? "kills" : "power-losses"];
  }
  gate_->Open();
  if (strike.kind == RequestFault::kAbsence) {
    claim.reset();
    ++counts_["absences"];
    context_.strikes->patience = std::max(strike.ms * kMillisecond / 24, requests_.LongWait());
    co_await StayAway(until);
    context_.strikes->patience = 0;
    while (OtherFaultWorks() && !ending_) co_await Sleep(kPollOfStrikes);
    if (!ending_) claim = ClaimServers();
    Mark({StormStep::kRelease,
          {},
          Format("{} restarted.", NodeAt(strike.sender()).name()),
          strike.number});
  } else if (strike.kind == RequestFault::kCrash && strike.pair.first != strike.pair.second) {
    gate_->Hold({strike.pair, {strike.pair.second, strike.pair.first}}, until);
    releases_.emplace(until, strike.number);
  }
  for (Node* node : victims) {
    context_.holds.Release(*node, owner_);
    co_await context_.holds.StartIfOwed(context_.target, *node);
  }
  claim.reset();
  // A node that is struck again before it has started shows nothing.
  for (Node* node : victims) {
    for (const int64_t end = NowInStrikes() + kLongestStart; !ending_ && NowInStrikes() < end;) {
      const bool ready = co_await AwaitReady(context_.target, *node, 10 * kPollOfStrikes);
      MarkReleases();
      if (ready || !node->Running()) break;
    }
  }
}

asio::awaitable<void> StrikeScript::StayAway(int64_t until) {
  if (space_.needs_each_link) {
    // If every request needs this node, nothing happens without it.
    const int64_t soon = std::min(until - NowInStrikes(), space_.timeouts_ms.back() * kMillisecond);
    co_await Wait(soon / 2);
    const int64_t served = requests_.served();
    co_await Wait(soon / 2);
    if (requests_.served() == served) co_return;
  }
  co_await Wait(until - NowInStrikes());
}

asio::awaitable<void> StrikeScript::Rest() {
  constexpr int64_t kShortestRest = 50 * kMillisecond;
  const int64_t enough = requests_.answers() + (context_.strikes->clients + 1) / 2;
  const std::function<bool()> serves = [this, enough] { return requests_.answers() >= enough; };
  const int64_t longest = space_.timeouts_ms.empty() ? context_.strikes->op_timeout
                                                     : space_.timeouts_ms.back() * kMillisecond;
  co_await Wait(kShortestRest);
  co_await Wait(longest, serves);
}

std::vector<Node*> StrikeScript::VictimsOf(const RequestFault& strike) const {
  std::vector<Node*> victims;
  if (!strike.Crashes() && strike.kind != RequestFault::kStall) return victims;
  for (const int node : NodesOfStrike(strike, context_.StoreNodes()))
    victims.push_back(&NodeAt(node));
  return victims;
}

bool StrikeScript::OtherFaultWorks() const {
  const ActionBoard* const board = context_.actions;
  return board != nullptr && (board->fault_at_work || board->servers_claimed);
}

bool StrikeScript::MayStop(const std::vector<Node*>& nodes) const {
  const ActionBoard* const board = context_.actions;
  if (nodes.empty()) return true;
  if (OtherFaultWorks() || (board != nullptr && board->scene_held)) return false;
  return std::ranges::all_of(nodes, [&](const Node* node) {
    return node->Running() && !node->Paused() && !context_.holds.Held(*node) &&
           (board == nullptr || !board->struck.contains(node->name()));
  });
}

StrikeScript::Claim StrikeScript::ClaimServers() const {
  if (context_.actions == nullptr) return nullptr;
  return std::make_unique<ActionBoard::ServerClaim>(*context_.actions, std::vector<std::string>());
}

void StrikeScript::Announce(const RequestFault& strike, bool at_message) {
  if (given_.empty()) drawn_.push_back(strike);
  ++counts_["rounds"];
  counts_["at-messages"] += at_message;
  StormStep step = {StepOfStrike(strike), {}, strike.What() + ".", strike.number};
  step.text = Format("{}, {}", at_message ? strike.When() : "After a wait in vain for its moment",
                     step.text);
  if (strike.pair.first == strike.pair.second && strike.message > 0)
    step.text = Format("{}, {}.", strike.When(), strike.What());
  for (const int node : NodesOfStrike(strike, context_.StoreNodes())) {
    step.nodes.push_back(NodeAt(node).name());
  }
  const Json line = {{"time", TimeInHistory()}, {"round", strike.number}, {"story", step.text}};
  rounds_file_ << DumpJson(line) << '\n';
  Mark({.kind = StormStep::kRound, .round = strike.number});
  Mark(std::move(step));
}

void StrikeScript::Mark(StormStep step) {
  if (context_.mark) context_.mark(kStormStepEvent, step.ToJson());
}

void StrikeScript::MarkReleases() {
  while (!releases_.empty() && releases_.begin()->first <= NowInStrikes()) {
    Mark({.kind = StormStep::kRelease, .round = releases_.extract(releases_.begin()).mapped()});
  }
}

void StrikeScript::Take(const Event& event) {
  const int64_t wait = requests_.Take(event);
  if (at_event_) at_event_(event, wait);
  timer_.cancel();
}

asio::awaitable<void> StrikeScript::Wait(int64_t nanoseconds, std::function<bool()> done) {
  for (const int64_t end = NowInStrikes() + nanoseconds;;) {
    MarkReleases();
    if (ending_ || NowInStrikes() >= end || (done && done())) co_return;
    const int64_t next = releases_.empty() ? end : std::min(end, releases_.begin()->first);
    timer_.expires_after(std::chrono::nanoseconds(next - NowInStrikes()));
    co_await timer_.async_wait(kAwaitTuple);
  }
}

int64_t StrikeScript::TimeInHistory() const {
  return NowInStrikes() - context_.epoch.time_since_epoch().count();
}

}  // namespace cleave
