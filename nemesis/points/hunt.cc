// See hunt.h. The parameters are amended before each step that the store can feel, so the recorded
// schedule always repeats what has happened so far.
#include "nemesis/points/hunt.h"

#include <algorithm>

#include "harness/base/format.h"
#include "harness/history/verdict_words.h"
#include "harness/run/sleep.h"
#include "nemesis/choice.h"
#include "nemesis/faults.h"
#include "nemesis/settle.h"

namespace cleave {

std::unique_ptr<Fault> MakePowerLoss();

namespace {

// All in milliseconds.
constexpr int64_t kShortestPatience = 1500, kLongestRecovery = 20'000;
/// Between the trap and the kill, other threads may acknowledge what the held call has not saved.
constexpr int64_t kHoldBeforeCrash = 100;
/// A server that gives up so often is left to the recovery at the end of the run.
constexpr int kStartsAfterStrike = 3;

/// Whether the server has ended in a way that no fault asks for.
bool GaveUp(const Node& node) {
  const ServerExit exit = node.Exit();
  return (exit.code > 0 && exit.code < 128) || exit.code > 128 + SIGTERM ||
         exit.signal == SIGABRT || exit.signal == SIGSEGV || exit.signal == SIGBUS;
}

}  // namespace

PointHunt::PointHunt(Setup setup)
    : setup_(std::move(setup)),
      random_(setup_.context.random.Next()),
      aim_(ReadCallAim(JsonReader(parameters_))),
      interval_(setup_.book.interval / kMillisecond),
      patience_(std::max(interval_, kShortestPatience)) {
  for (const auto& node : setup_.context.cluster.nodes()) {
    const Json named = parameters_.value("nodes", Json::array({node->name()}));
    if (std::count(named.begin(), named.end(), node->name()) > 0) nodes_.push_back(node.get());
  }
  setup_.book.busy.insert(setup_.name);
}

int64_t PointHunt::Age() const {
  return std::chrono::duration_cast<std::chrono::milliseconds>(Clock::now() - began_).count();
}

asio::awaitable<bool> PointHunt::Wait(int64_t milliseconds, std::function<bool()> until) {
  constexpr int64_t kLookEvery = 10;
  asio::steady_timer timer(co_await asio::this_coro::executor);
  for (const int64_t end = Age() + milliseconds; !ending_ && Age() < end && !(until && until());) {
    timer.expires_after(std::chrono::milliseconds(std::min(kLookEvery, end - Age())));
    co_await timer.async_wait(asio::use_awaitable);
  }
  co_return !ending_;
}

asio::awaitable<void> PointHunt::Run(std::shared_ptr<PointHunt> self) {
  try {
    co_await self->Hunt();
  } catch (const std::exception& error) {
    self->evidence_["why"] = error.what();
  }
  self->running_ = false;
  if (!self->abandoned_) self->setup_.book.busy.erase(self->setup_.name);
}

asio::awaitable<void> PointHunt::AwaitTrap() {
  if (aim_.empty() || parameters_.contains("wait-ms") || parameters_.contains("restart-ms")) {
    co_return;
  }
  while (running_ && !trap_set_) co_await Sleep(std::chrono::milliseconds(1));
}

asio::awaitable<void> PointHunt::Hunt() {
  const bool missed = parameters_.value("missed", false), searches = aim_.empty() && !missed;
  evidence_["why"] = missed ? "no point came in the recorded run" : "it ended before a point came";
  if (searches) {
    parameters_["missed"] = true;
    setup_.amend(parameters_, false);
  }
  // A replay waits for the last node, too, because a recovery may take longer this time.
  const bool in_turn = searches || missed || parameters_.contains("wait-ms");
  if (in_turn && setup_.recovering != nullptr && !parameters_.value("rare", false))
    co_await AwaitRecovery(*setup_.recovering);
  start_time_ = Age();
  // The store works for a while between two strikes.
  const int64_t rest = searches ? random_.Between(interval_ / 20, interval_ / 5) : 0;
  if (!co_await Wait(parameters_.value("wait-ms", rest))) co_return;
  co_await Learn();
  if (ending_) co_return;
  if (searches) parameters_["wait-ms"] = Age() - start_time_;
  Json trap;
  if (!missed) trap = searches ? Search() : aim_.Trap(setup_.strike->calls);
  co_await SetTrap(trap);
  if (!traps_) co_return;
  trap_set_ = true;
  // A point that was named is awaited until the fault stops.
  const int64_t limit = !searches ? INT32_MAX : patience_ + (search_.restart ? start_time_ : 0);
  const std::function<bool()> sprung = [this] {
    return traps_->node() != nullptr || !traps_->error().empty();
  };
  if (!co_await Wait(limit, sprung)) co_return;
  if (!search_.wanted.empty() && traps_->hit().value("point", Json()) != Json(search_.wanted)) {
    setup_.book.Missed(search_.wanted);
  }
  if (traps_->node() != nullptr) co_return co_await Strike();
  if (!traps_->error().empty()) throw FaultError(traps_->error());
  traps_->Lift();
  co_await Learn();
}

asio::awaitable<void> PointHunt::AwaitRecovery(Node& node) {
  Target& target = setup_.context.target;
  for (int starts = 1; !ending_ && Age() < kLongestRecovery;) {
    if (!node.Running()) {
      if (setup_.context.holds.Held(node) || !GaveUp(node) || ++starts > kStartsAfterStrike)
        co_return;
      co_await setup_.context.holds.Start(target, node);
    }
    if (co_await target.Ready(node)) co_return;
    co_await Wait(50);
  }
}

asio::awaitable<void> PointHunt::Learn() {
  const Json task = {{"do", "points"}};
  for (const auto& node : setup_.context.cluster.nodes()) {
    const Json seen = co_await node->Perform(task);
    if (abandoned_) co_return;
    setup_.book.Learn(node->name(), seen);
    own_disks_ = own_disks_ && seen.at("disk") == true;
  }
  const size_t points = setup_.book.CountSeen(setup_.strike->calls);
  evidence_["points-seen"] = points;
  if (points == 0 && evidence_.contains("why") && !setup_.strike->OnSockets()) {
    evidence_["why"] = "the servers made no such call on a file in their data directories";
  }
  if (own_disks_ || setup_.strike->effect != PointAction::kPowerLoss) co_return;
  evidence_["instead-of"] = std::exchange(parameters_["how"], "kill");
  setup_.strike = &FindPointAction(kCrashPoint, "kill");
}

Json PointHunt::Search() {
  const PointAction& strike = *setup_.strike;
  if (parameters_.value("rare", false)) {
    search_.trap = setup_.book.TrapAtRarePoints(strike.how, strike.calls, patience_, random_);
    return search_.trap;
  }
  const bool may_restart = strike.effect != PointAction::kStall && !strike.OnSockets();
  start_time_ += patience_ / 5;
  search_ =
      setup_.book.Search(strike.how, strike.calls, may_restart, patience_, start_time_, random_);
  if (search_.restart && !parameters_.contains("restart-ms")) {
    parameters_["restart-ms"] = search_.lags ? random_.Between(interval_ / 2, interval_) : 0;
  }
  return search_.trap;
}

/// With a null trap, a node only starts again.
asio::awaitable<void> PointHunt::SetTrap(Json trap) {
  const bool restarts = parameters_.contains("restart-ms");
  if (restarts) {
    std::erase_if(nodes_, [](const Node* node) { return !node->Running(); });
    if (nodes_.empty()) throw FaultError("no server ran that could start again");
    victim_ = nodes_[random_.Below(nodes_.size())];
    nodes_.assign(1, victim_);
    parameters_["nodes"] = Json::array({victim_->name()});
    setup_.amend(parameters_, false);
    evidence_["restarted"] = victim_->name();
    ended_server_ = true;
    co_await victim_->Kill();
    if (!co_await Wait(parameters_["restart-ms"])) co_return;
  }
  if (!trap.is_null()) {
    trap["freeze"] = setup_.strike->Crashes();
    const auto executor = co_await asio::this_coro::executor;
    traps_ = std::make_unique<TrapSet>(executor, nodes_, trap);
    const std::function<bool()> set = [this] { return traps_->Settled(); };
    if (!co_await Wait(kLongestRecovery, set)) co_return;
  }
  if (restarts) co_await setup_.context.holds.Start(setup_.context.target, *victim_);
}

asio::awaitable<void> PointHunt::Strike() {
  const PointAction& strike = *setup_.strike;
  const Json hit = traps_->hit();
  Node& node = *(victim_ = traps_->node());
  if (aim_.empty()) {
    // A replay lets the load go on for as long, unless the point may not come twice.
    for (const Json& delay : search_.trap["delays"]) {
      if (delay[0] != hit["point"] || search_.restart) continue;
      parameters_["wait-ms"] = parameters_["wait-ms"].get<int64_t>() + delay[1].get<int64_t>();
    }
    CallAim{hit["call"], hit["file"], hit.value("following", "")}.WriteInto(&parameters_);
    parameters_.erase("missed");
    setup_.book.Struck(hit.value("point", ""), strike.how);
  }
  parameters_["nodes"] = Json::array({node.name()});
  failed_file_ = strike.effect == PointAction::kError && !strike.OnSockets();
  setup_.amend(parameters_, failed_file_);
  evidence_["why"] = Format("{} ended before it was struck", node.name());
  const int64_t struck = Age();
  std::string what;
  if (strike.Crashes()) {
    co_await Crash(node);
    if (!evidence_.value("gone", false)) co_return;
  } else if (strike.effect == PointAction::kError) {
    const Json failed = co_await traps_->Fail(strike.how);
    if (failed.is_object()) what = failed.value("error", "");
    if (what.empty()) co_return;
  } else {
    co_await Wait(parameters_["ms"]);
    what = Duration((Age() - struck) * kMillisecond);
  }
  if (abandoned_) co_return;
  traps_->Lift();
  evidence_.erase("why");
  Evidence shown = {{"place", DescribeStrike(strike.effect, node.name(), hit, what)},
                    {"last-calls", hit.value("last-calls", Json::array())},
                    {"point", hit["point"]},
                    {"after-ms", struck},
                    {"effective", true}};
  shown.update(evidence_);
  evidence_ = std::move(shown);
  co_await Learn();
  if (!aim_.empty() || strike.effect == PointAction::kStall) co_return;
  // Most nodes come back at once. Some stay away for an election, or to notice their error.
  const bool long_away = !strike.Crashes() || random_.Chance(0.2);
  co_await Wait(random_.Between(interval_ / 50, long_away ? interval_ / 2 : interval_ / 10));
}

asio::awaitable<void> PointHunt::Crash(Node& node) {
  co_await Wait(kHoldBeforeCrash);
  if (abandoned_) co_return;
  Json parameters = {{"nodes", parameters_["nodes"]}};
  const bool power = setup_.strike->effect == PointAction::kPowerLoss;
  if (power) {
    for (const char* member : {"unsynced", "seed"}) parameters[member] = parameters_[member];
    parameters["strict"] = std::string_view(setup_.strike->how).ends_with(kStrictShape);
  }
  co_await SettleCluster(setup_.context.cluster);
  if (!node.Running()) co_return;  // another fault was faster, and will start it again
  crash_ = power ? MakePowerLoss() : MakeKill();
  co_await crash_->Inject(setup_.context, parameters);
  co_await SettleCluster(setup_.context.cluster);
  evidence_.update(co_await crash_->Observe(setup_.context));
}

asio::awaitable<void> PointHunt::End() {
  ending_ = true;
  asio::steady_timer timer(co_await asio::this_coro::executor);
  for (;;) {
    if (!running_ && traps_) traps_->Lift();
    if (!running_ && (!traps_ || traps_->Settled())) break;
    timer.expires_after(std::chrono::milliseconds(2));
    co_await timer.async_wait(asio::use_awaitable);
  }
  if (!aim_.empty() && !evidence_.contains("place") && traps_ && traps_->node() == nullptr) {
    Json named;
    aim_.WriteInto(&named);
    if (traps_->error().empty()) evidence_["why"] = Format("no call matched {}", DumpJson(named));
  }
  Target& target = setup_.context.target;
  if (failed_file_) {
    const std::vector<Node*> victims(1, victim_);
    if (setup_.context.before_restart) co_await setup_.context.before_restart(victims);
    if (!victim_->Running()) evidence_["ended"] = victim_->ExitDescription();
    // Some servers refuse to work after a failed write until somebody starts them again.
    co_await setup_.context.holds.Restart(target, *victim_, kGrace);
    failed_file_ = false;
  }
  if (crash_) co_await crash_->Heal(setup_.context);
  crash_.reset();
  if (ended_server_) co_await setup_.context.holds.Start(target, *victim_);
  ended_server_ = false;
}

}  // namespace cleave
