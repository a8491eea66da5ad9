// See sequence_guide.h.
#include "nemesis/sequences/sequence_guide.h"

#include <optional>

#include "harness/base/json_at.h"
#include "harness/history/faults/requested_fault.h"
#include "harness/run/faults/membership_action.h"
#include "harness/run/live/service_watch.h"
#include "harness/run/nodes/shard_mover.h"
#include "nemesis/actions/action.h"
#include "nemesis/group_turns.h"
#include "nemesis/registry.h"
#include "nemesis/schedules/named_nodes.h"
#include "nemesis/sequences/last_writes.h"
#include "nemesis/sequences/move_faults.h"
#include "nemesis/sequences/sequence_order.h"
#include "nemesis/sequences/store_pace.h"
#include "nemesis/sequences/work_steps.h"

namespace cleave {
namespace {

constexpr int64_t kPollOfAnswer = 5 * kMillisecond;
constexpr int64_t kLongestWaitForACall = 2500 * kMillisecond;  // beyond the default --op-timeout

class SequenceGuide : public StepGuide {
  using enum ScheduledFault::Place;
  using enum ScheduledFault::AtMove::Role;

 public:
  SequenceGuide(const TestOptions& options, SequenceStage stage)
      : stage_(std::move(stage)),
        order_(options, stage_.avoid, stage_.actions, stage_.roles),
        pace_(options, stage_.timeouts),
        work_(stage_.work, !IsAvoided(stage_.avoid, "pause", "all")),
        op_timeout_(options.op_timeout),
        random_(Random::For(options.seed, "cast")),
        cast_(stage_.nodes) {}

  FaultSteps NextRound(int64_t now) override {
    FaultSteps steps = work_.stopped() ? FaultSteps() : order_.Next();
    pace_.BeginSequence(order_.round(), now);
    role_ = steps.empty() ? RoleTurn() : order_.turn();
    if (role_.role != nullptr && !IsWorthPlaying(steps)) {
      steps = {WaitStep(Cue::kBeats, 0.1)};
    } else if (role_.role != nullptr) {
      BeginTurnOfRole();
    } else if (!steps.empty() && !stage_.roles.empty()) {
      cast_ = stage_.nodes;
      turn_ = {};
    } else if (!steps.empty() && stage_.next_turn) {
      BeginTurn(stage_.next_turn(order_.name()));
    }
    work_.HurryLeases(stage_.lease, &steps);
    work_.AddWaits(role_, &steps);
    if (!disturbed_at_) disturbed_at_ = now;
    return steps;
  }

  /// The answer to a pending question raises no event, so the guide polls for it more often.
  int64_t Poll() const override { return answer_ != nullptr ? kPollOfAnswer : pace_.Poll(); }

  void Take(const Event& event) override {
    if (event.process == kNemesis && event.f == kActionEvent) {
      if (TextAt(event.value, "step") != "do") return;
      call_ = At(event.value, "succeeded") == true ? kSucceeded : kFailed;
      return;
    }
    watch_.Take(event);
    if (last_writes_) last_writes_->Take(event);
    if (event.process != kNemesis && event.type == EventType::kInvoke) met_.merge(unmet_);
  }

  void Pace(ScheduledFault* step, int64_t since, int64_t now) override {
    Cue& cue = step->after.value();
    const bool awaits_leader = cue.paced == Cue::kFailover || cue.paced == Cue::kElection;
    if (awaits_leader && stage_.lacks_leader && stage_.lacks_leader()) {
      // The fault still lasts long enough for requests to meet it.
      cue.paced = Cue::kBeats;
      cue.beats = 1;
    }
    if (cue.paced == Cue::kBeats) {
      cue.delay = pace_.Hold(cue.beats, now);
      elected_ = false;
    } else if (cue.paced == Cue::kLease) {
      cue.delay = pace_.BeyondLease(stage_.lease, now);
      if (const std::optional<bool> ended = work_.HasLeaseEnded(now)) {
        cue.delay = std::max(stage_.lease > 0 ? 0 : cue.delay, now - since + (*ended ? 0 : Poll()));
        if (!*ended) return;
      }
    } else if (cue.paced == Cue::kActing) {
      cue.delay = pace_.Fit(random_.Between(0, action_time_), now);
    } else if (cue.paced == Cue::kMoving) {
      const double share = ShareBeforeStrike(step->move.number, random_);
      cue.delay = pace_.Fit(static_cast<int64_t>(share * static_cast<double>(move_time_)), now);
    } else if (HasLimit(cue)) {
      if (!stage_.knows_snapshots && std::exchange(cue.needs_snapshot, false)) cue.beats /= 2;
      const bool down = cue.paced == Cue::kService && !Serves(false, since);
      cue.limit = std::max<int64_t>(1, pace_.Patience(cue.paced, cue.beats, down, since));
    }
    if (!cue.HasEvent()) cue.paced = Cue::kUnpaced;  // A time is drawn only once.
    if (step->move.turn == kMoveBack && move_met_ && call_ == kSucceeded) cue.delay = 0;
  }

  bool Happened(const ScheduledFault& step, int64_t since, int64_t now) override {
    const Cue& cue = step.after.value();
    if (IsOfWork(cue)) return work_.Happened(cue.paced, cast_[0], now);
    if (!HasLimit(cue)) return !stage_.send || HasSent(step, now);
    if (cue.paced == Cue::kSnapshot) return false;  // The player sees that itself.
    if (cue.paced == Cue::kService)
      return stage_.leader_only ? LeaderServes(since) : Serves(true, since);
    if (cue.paced == Cue::kAnswer) return HasAnswered(since, now);
    if (cue.paced == Cue::kLastWrites) {
      constexpr int kEnoughLastWrites = 6;
      if (!last_writes_) last_writes_.emplace();
      return last_writes_->RestingAfter(cast_[1]) >= kEnoughLastWrites;
    }
    if (cue.paced == Cue::kElection && NamesLeader()) {
      const std::string leader = Ask(LeaderQuestion(), pace_.Poll(), now).value_or("");
      elected_ = leader != leader_ && std::ranges::contains(cast_, leader);
      if (elected_) leader_ = leader;
      return elected_;
    }
    // Another group's write says nothing about this one.
    return FailedOver(cue.beats == 0 || !turn_.group.empty(), since, now);
  }

  std::optional<Op> Aim(const FaultSteps& steps, int64_t since, int64_t now) override {
    const ScheduledFault& step = steps.front();
    if (step.started().empty()) {
      // A run is vacuous if no operation begins during a fault, and all clients may be waiting.
      const std::string fault = FaultOperation::Parse(step.f).value().fault;
      if (unmet_.contains(fault) && now - since < pace_.Fit(kLongestWaitForACall, since)) return {};
      unmet_.erase(fault);
      return MakeOp(step.f);
    }
    if (!step.move.turn.empty()) return MakeOp(step.f, StrikeAtMove(step.move));
    if (StoreMustSettle(steps, now) || !Cast(step.names, now)) return {};
    Op op = MakeOp(step.f, ParametersOfStep(step, cast_, leader_));
    role_.role != nullptr ? AddOtherRoles(step, &op.value) : AddOtherGroups(step, &op.value);
    if (step.move.role == kOnward) MoveOnward(step.started(), &op.value);
    for (const std::string& node : stage_.coordinators) {
      if (step.place == kIsolate) op.value["groups"][1].push_back(node);
    }
    if (std::exchange(just_asked_, false) && leads_ && (!role_.role || role_.role->leads))
      op.value[kLedBy] = leader_;
    return op;
  }

  void Waited(ScheduledFault step, bool happened, int64_t time, FaultSteps* rest) override {
    if (step.recast) has_cast_ = false;
    if (step.after && IsOfWork(*step.after)) work_.Waited(*step.after, happened, rest);
    if (step.after && HasLimit(*step.after) && step.after->beats == 0) {
      const bool away = watch_.Away(leader_);
      time -= after_election_;
      pace_.Waited(step.after->paced, happened, time, leads_ && away);
      if (happened && away) stage_.record({{"failover-ms", time / kMillisecond}});
    }
    if (!step.move.turn.empty() && move_met_) AddSequel(std::move(step), call_ == kSucceeded, rest);
    ForgetStep();
  }

  void Completed(const ScheduledFault& step, const Event& end, const FaultSteps& rest) override {
    disturbed_at_ = end.time;
    const std::string started = step.started();
    pace_.Started(started);
    const bool action = FindDeclaredAction(FaultOperation::Parse(end.f).value().fault) != nullptr;
    if (started == kMembership) names_leavers_ = !step.names.empty();
    if (action && !(names_leavers_ && end.f.ends_with(kMembership))) FollowAction(end.value);
    if (action) FollowMove(end.value, !started.empty());
    if (!action && !started.empty() && !met_.contains(started)) unmet_.insert(started);
    if (!step.move.turn.empty() && move_met_) stage_.record({{kMoveTurn, step.move.turn}});
    const auto starts = [](const ScheduledFault& later) { return !later.started().empty(); };
    if (starts(step) && step.move.role != kSequel && std::ranges::none_of(rest, starts)) {
      stage_.record({{"played", order_.name()}});
    }
    ForgetStep();
  }

 private:
  static bool HasLimit(const Cue& cue) { return cue.HasEvent() && cue.paced < Cue::kSentWrites; }
  static bool IsOfWork(const Cue& cue) {
    return cue.paced == Cue::kWork || cue.paced == Cue::kMoment;
  }
  bool NamesLeader() const { return leads_ && !stage_.guesses_leader; }

  void BeginTurn(SequenceStage::Turn turn) {
    constexpr int kFewestOfCast = 3;
    if (turn.group.empty()) return;
    turn_ = std::move(turn);
    const auto sequence = std::ranges::find(FaultSequences(), order_.name(), &FaultSequence::name);
    const int needed = sequence == FaultSequences().end() ? kFewestOfCast : sequence->nodes;
    cast_ = std::ssize(turn_.members) >= std::max(2, needed) ? turn_.members : stage_.nodes;
    stand_ins_.clear();
    has_cast_ = elected_ = false;
  }

  /// A cut between roles that do not talk would do nothing.
  bool IsWorthPlaying(const FaultSteps& steps) const {
    if (role_.other != nullptr) return stage_.talk(*role_.role, *role_.other);
    // A role that has no effects may be a store, which keeps its name.
    const auto renames = [](const ScheduledFault& step) {
      return At(step.value, "returns") == "renamed";
    };
    return std::ranges::none_of(steps, renames) || work_.MayHaveWorker(*role_.role);
  }

  void BeginTurnOfRole() {
    turn_ = {role_.role->name, role_.role->NodeNames()};
    cast_ = turn_.members;
    stand_ins_.clear();
    has_cast_ = elected_ = false;
  }

  void AddOtherRoles(const ScheduledFault& step, Json* parameters) const {
    if (step.place != kCut) return;
    Json& far = (*parameters)["groups"][1];
    if (role_.other != nullptr) far = role_.other->NodeNames();
    for (const std::string& node : stage_.nodes) {
      if (role_.other == nullptr && !std::ranges::contains(cast_, node)) far.push_back(node);
    }
  }

  SequenceStage::Question LeaderQuestion() const {
    return role_.role != nullptr ? stage_.leader_of(*role_.role) : stage_.leader;
  }

  /// Nobody waits for a node without clients, unless its role has effects.
  bool HasAnswered(int64_t since, int64_t now) {
    if (!Cast("old", now)) return false;
    const auto node = watch_.nodes().find(cast_[0]);
    if (node != watch_.nodes().end()) return node->second.answered >= since;
    return role_.role == nullptr || !work_.MayHaveWorker(*role_.role);
  }

  /// Names the group of the step, and adds the nodes outside the cast where the turn wants them.
  void AddOtherGroups(const ScheduledFault& step, Json* parameters) const {
    if (turn_.group.empty()) return;
    (*parameters)[kGroupOfFault] = turn_.group;
    for (const std::string& node : stage_.nodes) {
      if (turn_.within || std::ranges::contains(cast_, node)) continue;
      if (step.place == kIsolate) (*parameters)["groups"][1].push_back(node);
      if (step.place == kTo) (*parameters)["groups"][0].push_back(node);
      if (step.place == kNodes && step.names == "all") (*parameters)["nodes"].push_back(node);
    }
  }

  /// A removal after a cut has only one chance, because the leader soon notices the cut.
  bool StoreMustSettle(const FaultSteps& steps, int64_t now) const {
    const bool removes = std::ranges::contains(steps, kMembership, &ScheduledFault::started);
    if (steps.front().place != kIsolate || !removes) return false;
    const int64_t since = disturbed_at_.value_or(now);
    return stage_.time_to_settle > 0 && now - since < pace_.Fit(stage_.time_to_settle, since);
  }

  /// Takes the completion of an action's start or stop.
  void FollowAction(const Json& value) {
    const Json::json_pointer took("/evidence/took-ms"), node("/nodes/0");
    if (value.contains(took)) action_time_ = value.at(took).get<int64_t>() * kMillisecond;
    if (!value.contains(node)) return;
    const std::string actor = value.at(node).get<std::string>();
    if (!std::ranges::contains(cast_, actor)) cast_ = stage_.nodes;
    std::iter_swap(cast_.begin(), std::ranges::find(cast_, actor));
    has_cast_ = true;
  }

  void FollowMove(const Json& value, bool starts) {
    const Json& evidence = At(value, "evidence");
    if (starts) move_ = value;
    // A move that was struck says nothing about the time of the next one.
    if (starts || order_.name() != kMovesSequence || std::exchange(move_struck_, false)) return;
    if (At(evidence, "effective") != true) return;
    move_time_ = static_cast<int64_t>(CountAt(evidence, "took-ms")) * kMillisecond;
  }

  /// The destination of the last move has a shard to give, and may still hold state of that move.
  void MoveOnward(const std::string& action, Json* parameters) {
    call_ = kOpen;
    const StoreAction* const known = FindAction(stage_.actions, action);
    if (known == nullptr || !IsMove(*known)) return;
    if (move_.contains("to")) (*parameters)["from"] = move_.at("to");
    if (move_.contains("key")) (*parameters)["key"] = move_.at("key");
  }

  /// The step is a strike, or its sequel.
  Json StrikeAtMove(const ScheduledFault::AtMove& step) {
    move_struck_ = true;
    NodesAtMove nodes = {{stage_.nodes.begin(), stage_.nodes.end()}, {}};
    for (const auto& [node, service] : watch_.nodes()) nodes.serving.insert(node);
    const StoreShape shape = stage_.shape ? stage_.shape() : StoreShape::OneGroup(nodes.all);
    if (step.role == kSequel) return AimSequel(step.turn, move_, shape, random_);
    move_met_ = call_ == kOpen;
    return AimAtMove(MoveFaults().at(step.number), move_, shape, nodes, random_);
  }

  void ForgetStep() {
    named_at_ = -1;
    last_writes_.reset();
    answer_ = nullptr;
    next_question_ = after_election_ = 0;
  }

  bool HasSent(const ScheduledFault& step, int64_t now) {
    if (!Cast(step.names, now)) return false;
    const std::string node = ParametersOfStep(step, cast_, leader_).at("nodes").at(0);
    return Ask(stage_.send(step.after.value().paced == Cue::kSentWrites, node), 0, now).has_value();
  }

  /// Returns each answer once. A later call asks again, but not within `gap` of the answer.
  std::optional<std::string> Ask(const SequenceStage::Question& question, int64_t gap,
                                 int64_t now) {
    if (answer_ == nullptr && now >= next_question_) {
      answer_ = std::make_shared<std::optional<std::string>>();
      question([answer = answer_](const std::string& node) { *answer = node; });
    }
    if (answer_ == nullptr || !*answer_) return std::nullopt;
    next_question_ = now + gap;
    return *std::exchange(answer_, nullptr);
  }

  /// Whether the nodes behind the names are known.
  bool Cast(const std::string& names, int64_t now) {
    if (names.empty() || names == "all" || (has_cast_ && !names.ends_with("leader"))) return true;
    if (!std::exchange(elected_, false)) {
      const std::optional<std::string> leader = Ask(LeaderQuestion(), 0, now);
      if (!leader) return false;
      leads_ = std::ranges::contains(cast_, *leader);
      if (!leads_ && stand_ins_.empty()) {
        random_.Shuffle(stand_ins_ = turn_.group.empty() ? stage_.nodes : turn_.members);
      }
      leader_ = leads_ ? *leader : stand_ins_.back();
      if (!leads_) stand_ins_.pop_back();
    }
    just_asked_ = true;
    if (names.ends_with("leader")) return true;
    random_.Shuffle(cast_);
    std::iter_swap(cast_.begin(), std::ranges::find(cast_, leader_));
    has_cast_ = true;
    return true;
  }

  bool FailedOver(bool thorough, int64_t since, int64_t now) {
    bool others = false, wrote = false;
    for (const auto& [node, service] : watch_.nodes()) {
      if (watch_.Away(node)) continue;
      others = true;
      wrote = wrote || service.wrote >= since;
    }
    if (!others) return true;
    if (!thorough || !NamesLeader() || !watch_.Away(leader_)) return wrote;
    // A write is not enough: the clients of other nodes may have found their way to the old leader.
    if (named_at_ < 0) {
      const std::string leader = Ask(LeaderQuestion(), kSecond / 5, now).value_or("");
      if (leader.empty() || leader == leader_) return false;
      named_at_ = now;
    }
    if (!wrote) return WaitedForWrite(now);
    for_write_ = op_timeout_;
    return true;
  }

  /// After an election, the clients may still wait for the old leader. But some stores cannot write
  /// while a node is away, so each wait in vain halves the next one.
  bool WaitedForWrite(int64_t now) {
    if (now - named_at_ < for_write_) return false;
    for_write_ /= 2;
    after_election_ = now - named_at_;  // The pace of the store is that of its election.
    return true;
  }

  /// Whether all nodes have answered during this step, or any. A node counts only if it has ever
  /// answered. Nobody waits for a server that has ended: only another fault starts it again.
  bool Serves(bool all, int64_t since) const {
    // The workers get a wait of their own.
    const auto is_worker = [this](const auto& node) { return work_.IsWorker(node.first); };
    bool any = !watch_.nodes().empty() && std::ranges::all_of(watch_.nodes(), is_worker),
         every = true;
    for (const auto& [node, service] : watch_.nodes()) {
      if (service.answered < 0 || work_.IsWorker(node)) continue;
      const bool serves = service.answered >= since || watch_.Away(node) || !stage_.running(node);
      any = any || serves;
      every = every && serves;
    }
    return any && (every || !all);
  }

  /// A former leader answers nothing, so only one node can be waited for.
  bool LeaderServes(int64_t since) const {
    const auto answered = [since](const auto& node) { return node.second.answered >= since; };
    return std::ranges::any_of(watch_.nodes(), answered) || Serves(true, since);
  }

  SequenceStage stage_;
  SequenceOrder order_;
  StorePace pace_;
  WorkSteps work_;
  const int64_t op_timeout_;
  int64_t for_write_ = op_timeout_;  // see WaitedForWrite
  int64_t named_at_ = -1;            // when the store named another leader, during this step
  Random random_;
  ServiceWatch watch_{Faults()};
  std::set<std::string> met_, unmet_;  // faults during which an operation began; other active ones
  std::optional<LastWrites> last_writes_;               // while a step waits for them
  std::shared_ptr<std::optional<std::string>> answer_;  // to the open question
  int64_t next_question_ = 0, action_time_ = 0, after_election_ = 0;
  Json move_ = Json::object();  // the parameters of the last action
  int64_t move_time_ = kSecond / 2;
  bool move_struck_ = false;
  enum : uint8_t { kOpen, kSucceeded, kFailed } call_ = kFailed;  // of the move that is struck
  bool move_met_ = false;  // that call was open when the strike came
  SequenceStage::Turn turn_;
  RoleTurn role_;
  std::vector<std::string> cast_;       // see ParametersOfStep
  std::vector<std::string> stand_ins_;  // take turns, so that an unknown leader is struck soon
  std::string leader_;
  std::optional<int64_t> disturbed_at_;  // by the last fault, or by the start of the store
  bool just_asked_ = false;
  bool names_leavers_ = false;  // the last change of members has not chosen its own node
  bool leads_ = false;          // the store has named `leader_`
  bool elected_ = false;        // it has done so just now
  bool has_cast_ = false;
};

}  // namespace

std::unique_ptr<StepGuide> GuideSequences(const TestOptions& options, SequenceStage stage) {
  return std::make_unique<SequenceGuide>(options, std::move(stage));
}

}  // namespace cleave
