// See nemesis.h. Invoke never throws: an exception of a fault becomes part of the history.
#include "nemesis/nemesis.h"

#include <format>

#include "harness/base/write_file.h"
#include "harness/history/faster_time.h"
#include "harness/record/logins/secrets.h"
#include "harness/run/clients/answers.h"
#include "harness/run/sleep.h"
#include "nemesis/actions/action_work.h"
#include "nemesis/choice.h"
#include "nemesis/drawing_fault.h"
#include "nemesis/group_turns.h"
#include "nemesis/majority.h"
#include "nemesis/points/point_fault.h"
#include "nemesis/schedules/cues.h"
#include "nemesis/settle.h"

namespace cleave {
namespace {

std::string Words(const Json& names) {
  std::string text;
  for (const Json& name : names) {
    text +=
        (text.empty() ? "" : " ") + (name.is_string() ? name.get<std::string>() : DumpJson(name));
  }
  return text;
}

bool IsTrue(const Json& evidence, const char* member) {
  const auto found = evidence.find(member);
  return found != evidence.end() && found->is_boolean() && found->get<bool>();
}

/// Adds the packets since `before`, of every link that had some. Never keeps a fault from healing.
void AddTraffic(Cluster& cluster, const std::map<Link, LinkTraffic>& before, Evidence* evidence) {
  if (before.empty()) return;
  try {
    for (const auto& [link, now] : cluster.network().Traffic()) {
      const LinkTraffic& then = before.at(link);
      const uint64_t passed = now.passed - std::min(now.passed, then.passed);
      if (passed == 0 && now.dropped == then.dropped) continue;
      const auto nodes = cluster.nodes();
      (*evidence)["traffic"][nodes[link.first]->name() + ">" + nodes[link.second]->name()] = {
          {"passed", passed}, {"dropped", now.dropped - then.dropped}};
    }
  } catch (const std::exception& error) {
    (*evidence)["uncounted"] = error.what();
  }
}

}  // namespace

std::string DescribeFault(const std::string& fault, const Json& parameters) {
  if (!parameters.is_object()) return fault;
  const auto groups = parameters.find("groups");
  if (groups != parameters.end() && groups->is_array()) {
    std::string text;
    for (const Json& group : *groups) {
      if (!text.empty()) text += IsTrue(parameters, "one-way") ? ">" : "|";
      text += Words(group);
    }
    return fault + " " + text;
  }
  if (fault == "partition" && parameters.contains("shape")) {
    return fault + " " + Words(parameters["shape"]);
  }
  return parameters.contains("nodes") ? fault + " " + Words(parameters["nodes"]) : fault;
}

Nemesis::Nemesis(Cluster& cluster, Target& target, uint64_t seed,
                 const std::filesystem::path& schedule_file, std::span<const FaultInfo> faults,
                 NodeNameRoles names)
    : cluster_(cluster),
      target_(target),
      random_(Random::For(seed, "nemesis choices")),
      context_{cluster_, target_, random_},
      schedule_file_(schedule_file),
      names_(std::move(names)) {
  for (const FaultInfo& info : faults) states_.push_back({&info, "", info.make(), nullptr});
  schedule_.nodes = static_cast<int>(cluster.nodes().size());
  WriteSchedule();
}

/// What the nodes were prepared with has been on their disks for long.
void Nemesis::MainPhaseBegan(int64_t time) {
  if (std::exchange(epoch_, time) > 0) return;  // The store itself must sync a warm-up's writes.
  for (const auto& node : cluster_.nodes()) node->SyncDisk();
}

void Nemesis::MainPhaseEnded() {
  if (told_of_end_ != nullptr) told_of_end_->End();
}

void Nemesis::SetMembers(int store_nodes, const std::vector<NodeRole>& roles) {
  for (size_t i = store_nodes; i < roles.size(); ++i) {
    context_.members[cluster_.nodes()[i]->name()] = roles[i].name;
  }
  schedule_.nodes = store_nodes;
}

/// A stop waits for a run of the action, and for attempts to undo it, of which the last may begin
/// at the timeout.
int64_t Nemesis::ExtraTime() const {
  std::chrono::nanoseconds longest{0};
  if (context_.actions == nullptr) return 0;
  for (const StoreAction& action : context_.actions->actions) {
    longest = std::max<std::chrono::nanoseconds>(longest, action.timeout);
  }
  return 3 * longest.count();
}

asio::awaitable<Completion> Nemesis::Invoke(const Invocation& invocation) {
  invoked_ = std::chrono::steady_clock::now();
  context_.epoch = invoked_ - std::chrono::nanoseconds(invocation.time);
  const auto operation = FaultOperation::Parse(invocation.f);
  State* state = operation ? FindState(*operation) : nullptr;
  if (state == nullptr) {
    co_return Complete(Json::object(), Failure{"unknown-fault", "there is no " + invocation.f});
  }
  ActionBoard* const board = IsAction(*state->info) ? nullptr : context_.actions;
  if (board != nullptr) {
    while (board->servers_claimed) co_await Sleep(kActionPoll);
    board->fault_at_work = true;
  }
  auto work = operation->starts ? Start(*state, invocation) : Stop(*state, invocation);
  Completion completion = co_await std::move(work);
  if (board != nullptr) board->fault_at_work = false;
  TellActions();
  co_return completion;
}

asio::awaitable<Json> Nemesis::InvokeForAudit(const Op& op) {
  for_audit_ = true;
  cues_ = nullptr;
  Invocation invocation = {op.f, op.value, op.key, kNemesis, kNemesis};
  invocation.time = (std::chrono::steady_clock::now() - context_.epoch).count();
  const Completion done = co_await Invoke(invocation);
  if (!done.error.empty()) throw FaultError("the audit's " + op.f + " failed: " + done.text);
  co_return done.value;
}

void Nemesis::TellActions() const {
  ActionBoard* const board = context_.actions;
  if (board == nullptr) return;
  board->nodes_away = false;
  board->active_faults = 0;
  board->struck.clear();
  for (const State& state : states_) {
    if (!state.active || IsAction(*state.info)) continue;
    ++board->active_faults;
    const Strikes strikes = state.row->strikes;
    if (strikes == Strikes::kNodes || strikes == Strikes::kLinks) board->nodes_away = true;
    if (strikes != Strikes::kNodes || !state.parameters.contains("nodes")) continue;
    for (const Json& node : state.parameters["nodes"])
      board->struck.insert(node.get<std::string>());
  }
}

void Nemesis::State::Select(const Json& requested) {
  const FaultInfo* const last = std::exchange(row, &SelectedRow(*info, requested));
  const auto own = [](const FaultInfo* one) {
    return one->separate || one->Has(kSendsRequests | kStrikesRequests);
  };
  if (row != last && (own(row) || own(last))) fault = row->make();
}

Nemesis::State* Nemesis::FindState(const FaultOperation& operation) {
  for (auto state = states_.begin(); state != states_.end(); ++state) {
    if (state->info->name != operation.fault) continue;
    if (state->which == operation.which) return &*state;
    const auto next = std::next(state);
    if (next != states_.end() && next->info == state->info) continue;
    if (!MayBeSeveral(*state->info)) return nullptr;
    return &*states_.insert(next, {state->info, operation.which, state->info->make(), nullptr});
  }
  return nullptr;
}

asio::awaitable<Json> Nemesis::Choose(State& state, Json parameters) {
  const Json hurry = TakeMember(kHurryOfFault, &parameters);
  if (!hurry.is_null() && !(hurry.is_number_integer() && hurry > 0)) {
    throw FaultError(std::format(R"("{}" must be a positive whole number)", kHurryOfFault));
  }
  const bool follows_up = cues_ != nullptr && !HealOps().empty();
  const bool named = co_await GiveGroupItsTurn(context_, *state.row, follows_up, &parameters);
  if (!for_audit_) parameters = co_await names_.PutNodes(context_, std::move(parameters));
  if (state.row->strikes == Strikes::kNodes) co_await SettleCluster(cluster_);
  parameters = co_await state.fault->Choose(context_, std::move(parameters));
  NameGroupInTurn(context_, *state.row, named, &parameters);
  if (!hurry.is_null()) parameters[kHurryOfFault] = hurry;
  if (std::ranges::count(keep_majority_, state.info->name) > 0) {
    // While another fault is active, waiting would only hold up its end.
    const std::chrono::seconds patience(HealOps().empty() ? 5 : 0);
    co_await RequireMajorityLeft(context_, parameters, patience);
  }
  const char* struck = state.row->strikes == Strikes::kLinks ? "links" : "nodes";
  for (const State& other : states_) {
    if (!other.active || other.info != state.info) continue;
    const Json taken = other.parameters.value(struck, Json::array());
    for (const Json& item : parameters.value(struck, Json::array())) {
      if (std::count(taken.begin(), taken.end(), item) == 0) continue;
      throw FaultError("another " + state.info->name + " has " + item.get<std::string>() +
                       " already");
    }
  }
  co_return parameters;
}

asio::awaitable<Completion> Nemesis::Start(State& state, const Invocation& invocation) {
  if (state.active) {
    co_return Complete(Json::object(),
                       Failure{"already-active", state.info->name + " is active already"});
  }
  std::optional<Failure> failure;
  Json parameters;
  try {
    state.Select(invocation.value);
    parameters = co_await Choose(state, invocation.value);
  } catch (...) {
    failure = Failure{"choose", ExceptionText(std::current_exception())};
  }
  if (failure) co_return Complete(Json::object(), failure);
  const std::chrono::nanoseconds patience = TimeToAsk(invocation);
  const bool aimed = parameters.contains("shape") && parameters["shape"] == "leader";
  if (!aimed && !for_audit_ && names_.leader().empty() && patience.count() > 0) {
    co_await leaders_.Ask(context_, schedule_.faults.size(), patience);
  }
  co_await Record(invocation, parameters);
  state.entry = schedule_.faults.size() - 1;
  state.parameters = parameters;
  state.active = true;
  if (StrikesAtPoints(*state.info)) {
    AttachPointFault(state);
  } else {
    fatal_.Starts(*state.row, state.which, parameters);
  }
  state.effective = false;
  Json value = std::move(parameters);
  TakeMember(kDrawnCourse, &value);  // It is long, and the invocation has it.
  value["evidence"] = co_await InjectAndObserve(state, &failure);
  if (cues_ != nullptr) cues_->calls().Explain(state.info->name, &value["evidence"]);
  // Checkers see only the history, and leases may end at any time while clocks are wrong.
  if (state.row->strikes == Strikes::kClocks) value["evidence"]["clocks"] = true;
  fatal_.Injected(state.info->name, state.which);
  co_return Complete(std::move(value), failure);
}

void Nemesis::AttachPointFault(State& state) {
  const auto amend = [this, &state](const Json& parameters, bool may_end) {
    schedule_.faults[state.entry].value = state.parameters = parameters;
    TryWriteSchedule();
    TellActions();
    if (may_end) fatal_.Starts(*state.row, state.which, parameters);
  };
  const std::string name = state.info->name + (state.which.empty() ? "" : "#" + state.which);
  static_cast<PointFault&>(*state.fault).Attach(&points_, name, amend);
}

void Nemesis::RecordDrawn(State& state) {
  auto* const fault = dynamic_cast<DrawingFault*>(state.fault.get());
  Json drawn = fault != nullptr && !for_audit_ ? fault->TakeDrawn() : Json();
  if (drawn.is_null()) return;
  schedule_.faults[state.entry].value[kDrawnCourse] = std::move(drawn);
  TryWriteSchedule();
}

asio::awaitable<Completion> Nemesis::Stop(State& state, const Invocation& invocation) {
  if (!state.active) {
    co_return Complete(Json::object(), Failure{"not-active", state.info->name + " is not active"});
  }
  std::optional<Failure> failure;
  Evidence evidence = co_await TryObserve(state);
  co_await Record(invocation, nullptr);
  AddTraffic(cluster_, std::exchange(state.traffic, {}), &evidence);
  state.effective = state.effective || IsTrue(evidence, "effective");
  fatal_.Heals(state.info->name, state.which);
  evidence.update(co_await HealAndObserve(state, &failure));
  RecordDrawn(state);
  // An action may end only while its stop waits, and a point may come until then.
  if (IsAction(*state.info) || StrikesAtPoints(*state.info)) {
    state.effective = IsTrue(evidence, "effective");
  }
  evidence["effective"] = state.effective;
  if (IsTrue(evidence, "healed")) state.active = false;
  state.lasting = evidence.value("lasting", Json::array());
  Json value;
  if (state.parameters.contains("nodes")) value["nodes"] = state.parameters["nodes"];
  value["evidence"] = std::move(evidence);
  co_return Complete(std::move(value), failure);
}

asio::awaitable<Evidence> Nemesis::InjectAndObserve(State& state, std::optional<Failure>* failure) {
  try {
    co_await state.fault->Inject(context_, state.parameters);
    co_await SettleCluster(cluster_);
    const Strikes strikes = state.row->strikes;
    if (strikes == Strikes::kLinks || strikes == Strikes::kPackets)
      state.traffic = cluster_.network().Traffic();
  } catch (...) {
    *failure = Failure{"inject", ExceptionText(std::current_exception())};
  }
  TookEffect();
  Evidence evidence = co_await TryObserve(state);
  state.effective = IsTrue(evidence, "effective");
  co_return evidence;
}

asio::awaitable<Evidence> Nemesis::HealAndObserve(State& state, std::optional<Failure>* failure) {
  try {
    co_await state.fault->Heal(context_);
    co_await SettleCluster(cluster_);
  } catch (...) {
    *failure = Failure{"heal", ExceptionText(std::current_exception())};
  }
  TookEffect();
  Evidence evidence = co_await TryObserve(state);
  if (!evidence.contains("healed")) evidence["healed"] = false;
  co_return evidence;
}

/// If Observe throws, the evidence contains only the reason.
asio::awaitable<Evidence> Nemesis::TryObserve(State& state) {
  Evidence evidence;
  try {
    co_await SettleCluster(cluster_);
    evidence = co_await state.fault->Observe(context_);
  } catch (...) {
    evidence = Evidence::object();
    evidence["unobserved"] = ExceptionText(std::current_exception());
  }
  co_return evidence;
}

asio::awaitable<void> Nemesis::Record(const Invocation& invocation, const Json& value) {
  if (for_audit_) co_return;
  int64_t time = invocation.time;
  if (cues_ != nullptr) {
    using std::chrono::nanoseconds;
    asio::steady_timer timer(co_await asio::this_coro::executor);
    timer.expires_at(invoked_ + nanoseconds(cues_->planned() - time));
    co_await timer.async_wait(asio::use_awaitable);
    time += nanoseconds(std::chrono::steady_clock::now() - invoked_).count();
    cues_->TakesEffect(time);
  }
  began_ = std::chrono::steady_clock::now();
  if (!first_fault_) first_fault_.emplace();
  schedule_.faults.push_back({std::max<int64_t>(0, time - epoch_), invocation.f, value});
  if (!value.is_null()) schedule_.faults.back().leader = names_.leader();
  schedule_.faults.back().early = IsTrue(invocation.value, "early");
  // No time is as exact as a call.
  if (cues_ != nullptr) schedule_.faults.back().after = cues_->calls().met();
  leaders_.MoveInto(&schedule_);
  TryWriteSchedule();
}

void Nemesis::TryWriteSchedule() {
  try {
    WriteSchedule();
    schedule_error_.clear();
  } catch (const std::exception& error) {
    schedule_error_ = error.what();
  }
}

void Nemesis::TookEffect() {
  if (cues_ == nullptr) return;
  cues_->Took(std::chrono::nanoseconds(std::chrono::steady_clock::now() - began_).count());
}

/// A schedule's times are exact, and a fault that follows another one closely may be in a race.
std::chrono::nanoseconds Nemesis::TimeToAsk(const Invocation& invocation) const {
  using std::chrono::nanoseconds;
  constexpr int64_t kAtEase = 250 * kMillisecond, kUnderFaults = 20 * kMillisecond;
  if (cues_ != nullptr) {
    return invoked_ + nanoseconds(cues_->planned() - invocation.time) -
           std::chrono::steady_clock::now();
  }
  if (schedule_.faults.empty()) return nanoseconds(kAtEase);
  const int64_t rest = invocation.time - epoch_ - schedule_.faults.back().at;
  return nanoseconds(std::min(rest / 4, HealOps().empty() ? kAtEase : kUnderFaults));
}

/// Faults are rare, so writing the whole schedule each time costs little.
void Nemesis::WriteSchedule() const {
  if (!schedule_file_.empty()) ReplaceFile(schedule_file_, ToText(schedule_));
}

Completion Nemesis::Complete(Json value, const std::optional<Failure>& failure) {
  Completion completion;
  completion.outcome = Outcome::kInfo;
  if (failure) {
    completion.error = failure->symbol;
    completion.text = failure->text;
    value["error"] = failure->text;
  }
  if (!schedule_error_.empty()) value["schedule-error"] = schedule_error_;
  for (const char* quotes : {"evidence", "error"}) {
    if (value.contains(quotes)) RedactStrings(&value[quotes]);
  }
  completion.value = std::move(value);
  return completion;
}

std::vector<Op> Nemesis::HealOps() const {
  std::vector<Op> ops;
  for (const State& state : states_) {
    if (!state.active) continue;
    ops.push_back(MakeOp(FaultOperation{false, state.info->name, state.which}.name()));
    ops.back().value["early"] = true;
  }
  return ops;
}

std::vector<Nemesis::FaultInForce> Nemesis::InForce() const {
  std::vector<FaultInForce> faults;
  for (const State& state : states_) {
    if (state.active) faults.push_back({state.row, &state.parameters});
  }
  return faults;
}

std::vector<std::string> Nemesis::Active() const {
  std::vector<std::string> words;
  for (const State& state : states_) {
    if (state.active) {
      words.push_back(DescribeFault(state.info->name, state.parameters));
    } else if (!state.lasting.empty()) {
      words.push_back(DescribeFault(state.info->name, {{"nodes", state.lasting}}));
    }
  }
  return words;
}

}  // namespace cleave
