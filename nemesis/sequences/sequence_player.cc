// See sequence_player.h. The runner may ask for the same operation many times, so a fault's step
// ends only with its completion.
#include "nemesis/sequences/sequence_player.h"

#include <optional>

#include "harness/base/json_at.h"
#include "harness/history/faults/requested_fault.h"
#include "harness/run/faults/membership_action.h"
#include "harness/run/generators/generator_parts.h"
#include "harness/run/live/service_watch.h"
#include "harness/run/nodes/shard_mover.h"
#include "nemesis/actions/action.h"
#include "nemesis/group_turns.h"
#include "nemesis/registry.h"
#include "nemesis/schedules/named_nodes.h"
#include "nemesis/sequences/last_writes.h"
#include "nemesis/sequences/move_strikes.h"
#include "nemesis/sequences/sequence_order.h"
#include "nemesis/sequences/store_pace.h"

namespace cleave {
namespace {

constexpr int64_t kPollOfAnswer = 5 * kMillisecond;
constexpr int64_t kLongestWaitForACall = 2500 * kMillisecond;  // beyond the default --op-timeout

class SequencePlayer {
 public:
  SequencePlayer(const TestOptions& options, SequenceStage stage)
      : stage_(std::move(stage)),
        order_(options, stage_.avoid, stage_.actions),
        pace_(options),
        op_timeout_(options.op_timeout),
        random_(Random::For(options.seed, "cast")),
        cast_(stage_.nodes) {}

  /// Goes through the steps that are over. Returns the operation that is due, if there is one.
  const std::optional<Op>& Advance(int64_t now) {
    while (!op_ && !done_) {
      if (steps_.empty()) {
        steps_ = order_.Next();
        done_ = steps_.empty();
        pace_.BeginSequence(order_.round(), now);
        if (!done_ && stage_.next_turn) BeginTurn(stage_.next_turn(order_.name()));
        since_ = now;
        if (!disturbed_at_) disturbed_at_ = now;
      } else if (Over(steps_.front(), now)) {
        Json step = std::move(steps_.front());
        EndStep(now);
        if (step.contains("sequel") && move_met_) {
          AddSequel(std::move(step), call_ == kSucceeded, &steps_);
        }
      } else {
        break;
      }
    }
    return op_;
  }
  bool done() const { return done_; }
  /// When to call Advance again. An answer to a question is no event, so it is looked for soon.
  int64_t Due(int64_t now) const {
    if (limit_ >= 0) return since_ + limit_;
    return now + (answer_ != nullptr ? kPollOfAnswer : pace_.Poll());
  }

  void Take(const Event& event) {
    if (event.process == kNemesis && event.f == kActionEvent) {
      if (TextAt(event.value, "step") != "do") return;
      call_ = At(event.value, "succeeded") == true ? kSucceeded : kFailed;
      return;
    }
    watch_.Take(event);
    if (last_writes_) last_writes_->Take(event);
    if (event.process != kNemesis && event.type == EventType::kInvoke) met_.merge(unmet_);
    if (event.process != kNemesis || event.type == EventType::kInvoke) return;
    if (!op_ || op_->f != event.f) return;
    disturbed_at_ = event.time;
    const std::string started = steps_.front().value("start", "");
    pace_.Started(started);
    const bool action = FindDeclaredAction(FaultOperation::Parse(event.f).value().fault) != nullptr;
    if (started == kMembership) names_leavers_ = !NamesOfStep(steps_.front()).empty();
    if (action && !(names_leavers_ && event.f.ends_with(kMembership))) FollowAction(event.value);
    if (action) FollowMove(event.value, !started.empty());
    if (!action && !started.empty() && !met_.contains(started)) unmet_.insert(started);
    const std::string turn = TextAt(steps_.front(), kMoveTurn);
    const bool is_sequel = !turn.empty() && !steps_.front().contains("strike");
    if (!turn.empty() && move_met_) stage_.record({{kMoveTurn, turn}});
    op_.reset();
    EndStep(event.time);
    const auto starts = [](const Json& step) { return step.contains("start"); };
    if (!started.empty() && !is_sequel && std::none_of(steps_.begin(), steps_.end(), starts)) {
      stage_.record({{"played", order_.name()}});
    }
  }

 private:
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

  /// Names the group of the step, and adds the nodes outside the cast where the turn wants them.
  void AddOtherGroups(const Json& step, Json* parameters) const {
    if (turn_.group.empty()) return;
    (*parameters)[kGroupOfFault] = turn_.group;
    for (const std::string& node : stage_.nodes) {
      if (turn_.within || std::ranges::count(cast_, node) > 0) continue;
      if (step.contains("isolate")) (*parameters)["groups"][1].push_back(node);
      if (step.contains("to")) (*parameters)["groups"][0].push_back(node);
      if (step.value("nodes", "") == "all") (*parameters)["nodes"].push_back(node);
    }
  }

  /// A removal after a cut has only one chance, because the leader soon notices the cut.
  bool StoreMustSettle(const Json& step, int64_t now) const {
    const auto removes = [](const Json& later) { return later.value("start", "") == kMembership; };
    if (!step.contains("isolate") || std::ranges::none_of(steps_, removes)) return false;
    const int64_t since = disturbed_at_.value_or(now);
    return stage_.time_to_settle > 0 && now - since < pace_.Fit(stage_.time_to_settle, since);
  }

  /// Takes the completion of an action's start or stop.
  void FollowAction(const Json& value) {
    const Json::json_pointer took("/evidence/took-ms"), node("/nodes/0");
    if (value.contains(took)) action_time_ = value.at(took).get<int64_t>() * kMillisecond;
    if (!value.contains(node)) return;
    const std::string actor = value.at(node).get<std::string>();
    if (std::ranges::count(cast_, actor) == 0) cast_ = stage_.nodes;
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
    parameters->erase("onward");
    const StoreAction* const known = FindAction(stage_.actions, action);
    if (known == nullptr || !IsMove(*known)) return;
    if (move_.contains("to")) (*parameters)["from"] = move_.at("to");
    if (move_.contains("key")) (*parameters)["key"] = move_.at("key");
  }

  /// The step is a strike, or its sequel.
  Op StrikeAtMove(const Json& step) {
    move_struck_ = true;
    NodesAtMove nodes = {{stage_.nodes.begin(), stage_.nodes.end()}, {}};
    for (const auto& [node, service] : watch_.nodes()) nodes.serving.insert(node);
    const StoreShape shape = stage_.shape ? stage_.shape() : StoreShape::OneGroup(nodes.all);
    const std::string start = FaultOperation{true, TextAt(step, "start")}.name();
    if (!step.contains("strike")) {
      return MakeOp(start, AimSequel(TextAt(step, kMoveTurn), move_, shape, random_));
    }
    move_met_ = call_ == kOpen;
    const MoveStrike& strike = MoveStrikes().at(CountAt(step, "strike"));
    return MakeOp(start, AimAtMove(strike, move_, shape, nodes, random_));
  }

  void EndStep(int64_t now) {
    steps_.pop_front();
    since_ = now;
    limit_ = -1;
    named_at_ = -1;
    last_writes_.reset();
    if (stage_.snapshot) stage_.snapshot->Restart();
    answer_ = nullptr;
    next_question_ = 0;
  }

  bool Over(const Json& step, int64_t now) {
    if (step.contains("beats")) {
      if (limit_ < 0) limit_ = pace_.Hold(step.value("beats", 0.0), now);
      elected_ = false;
      const bool goes_back = TextAt(step, "sequel") == kMoveBack && move_met_;
      return now - since_ >= limit_ || (goes_back && call_ == kSucceeded);
    }
    if (step.value("wait", "") == "acting") {
      if (limit_ < 0) limit_ = pace_.Fit(random_.Between(0, action_time_), now);
      return now - since_ >= limit_;
    }
    if (step.value("wait", "") == "moving") {
      if (limit_ < 0) {
        const double share = ShareBeforeStrike(CountAt(step, "moment"), random_);
        limit_ = pace_.Fit(static_cast<int64_t>(share * static_cast<double>(move_time_)), now);
      }
      return now - since_ >= limit_;
    }
    if (step.contains("wait")) return WaitIsOver(step, now);
    if (step.contains("send")) return !stage_.send || HasSent(step, now);
    if (StoreMustSettle(step, now)) return false;
    if (step.contains("recast")) {
      has_cast_ = false;
      return true;
    }
    if (step.contains("stop")) {
      // A run is vacuous if no operation begins during a fault, and all clients may be waiting.
      const std::string fault = step.value("stop", "");
      if (unmet_.contains(fault) && now - since_ < pace_.Fit(kLongestWaitForACall, since_))
        return false;
      unmet_.erase(fault);
      op_ = MakeOp(FaultOperation{false, fault}.name());
    } else if (step.contains(kMoveTurn)) {
      op_ = StrikeAtMove(step);
    } else if (Cast(NamesOfStep(step), now)) {
      op_ = MakeOp(FaultOperation{true, step.value("start", "")}.name(),
                   ParametersOfStep(step, cast_, leader_));
      AddOtherGroups(step, &op_->value);
      if (step.contains("onward")) MoveOnward(step.value("start", ""), &op_->value);
      for (const std::string& node : stage_.coordinators) {
        if (step.contains("isolate")) op_->value["groups"][1].push_back(node);
      }
      if (std::exchange(just_asked_, false) && leads_) op_->value[kLedBy] = leader_;
    }
    return false;
  }

  bool HasSent(const Json& step, int64_t now) {
    if (!Cast(NamesOfStep(step), now)) return false;
    const std::string node = ParametersOfStep(step, cast_, leader_).at("nodes").at(0);
    return Ask(stage_.send(step.at("send") == "writes", node), 0, now).has_value();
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
      const std::optional<std::string> leader = Ask(stage_.leader, 0, now);
      if (!leader) return false;
      leads_ = std::ranges::count(cast_, *leader) > 0;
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

  bool WaitIsOver(const Json& step, int64_t now) {
    const std::string event = step.value("wait", "");
    const double within = step.value("within", 0.0);
    const bool blind = event == "snapshot" && !stage_.snapshot;
    const bool down = event == "service" && !Serves(false);
    const int64_t limit = pace_.Patience(down ? "" : event, blind ? within / 2 : within, since_);
    // Another group's write says nothing about this one.
    const bool happened = !blind && Happened(event, within == 0 || !turn_.group.empty(), now);
    if (!happened && now - since_ < limit) return false;
    if (within > 0) return true;
    const bool away = watch_.Away(leader_);
    pace_.Waited(event, happened, now - since_, leads_ && away);
    if (happened && away) stage_.record({{"failover-ms", (now - since_) / kMillisecond}});
    return true;
  }

  bool Happened(const std::string& event, bool thorough, int64_t now) {
    if (event == "service") return stage_.leader_only ? LeaderServes() : Serves(true);
    if (event == "struck") return !stage_.hunting || !stage_.hunting();
    if (event == "last-writes") {
      constexpr int kEnoughLastWrites = 6;
      if (!last_writes_) last_writes_.emplace();
      return last_writes_->RestingAfter(cast_[1]) >= kEnoughLastWrites;
    }
    if (event == "snapshot") return stage_.snapshot->Over();
    const bool named = leads_ && !stage_.guesses_leader;
    if (event == "leader" && named) {
      const std::string leader = Ask(stage_.leader, pace_.Poll(), now).value_or("");
      elected_ = leader != leader_ && std::ranges::count(cast_, leader) > 0;
      if (elected_) leader_ = leader;
      return elected_;
    }
    bool others = false, wrote = false;
    for (const auto& [node, service] : watch_.nodes()) {
      if (watch_.Away(node)) continue;
      others = true;
      wrote = wrote || service.wrote >= since_;
    }
    if (!others) return true;
    if (!thorough || !named || !watch_.Away(leader_)) return wrote;
    // A write is not enough: the clients of other nodes may have found their way to the old leader.
    if (named_at_ < 0) {
      const std::string leader = Ask(stage_.leader, kSecond / 5, now).value_or("");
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
    since_ += now - named_at_;  // The pace of the store is that of its election.
    return true;
  }

  /// Whether all nodes have answered during this step, or any. A node counts only if it has ever
  /// answered. Nobody waits for a server that has ended: only another fault starts it again.
  bool Serves(bool all) const {
    bool any = false, every = true;
    for (const auto& [node, service] : watch_.nodes()) {
      if (service.answered < 0) continue;
      const bool serves = service.answered >= since_ || watch_.Away(node) || !stage_.running(node);
      any = any || serves;
      every = every && serves;
    }
    return any && (every || !all);
  }

  /// A former leader answers nothing, so only one node can be waited for.
  bool LeaderServes() const {
    const auto answered = [this](const auto& node) { return node.second.answered >= since_; };
    return std::ranges::any_of(watch_.nodes(), answered) || Serves(true);
  }

  SequenceStage stage_;
  SequenceOrder order_;
  StorePace pace_;
  const int64_t op_timeout_;
  int64_t for_write_ = op_timeout_;  // see WaitedForWrite
  int64_t named_at_ = -1;            // when the store named another leader, during this step
  Random random_;
  ServiceWatch watch_{Faults()};
  std::set<std::string> met_, unmet_;  // faults during which an operation began; other active ones
  std::optional<LastWrites> last_writes_;  // while a step waits for them
  std::deque<Json> steps_;
  std::optional<Op> op_;            // of the first step
  int64_t since_ = 0, limit_ = -1;  // when that step began, and how long its beats last
  std::shared_ptr<std::optional<std::string>> answer_;  // to the open question
  int64_t next_question_ = 0, action_time_ = 0;
  Json move_ = Json::object();  // the parameters of the last action
  int64_t move_time_ = kSecond / 2;
  bool move_struck_ = false;
  enum : uint8_t { kOpen, kSucceeded, kFailed } call_ = kFailed;  // of the move that is struck
  bool move_met_ = false;  // that call was open when the strike came
  SequenceStage::Turn turn_;
  std::vector<std::string> cast_;       // see ParametersOfStep
  std::vector<std::string> stand_ins_;  // take turns, so that an unknown leader is struck soon
  std::string leader_;
  std::optional<int64_t> disturbed_at_;  // by the last fault, or by the start of the store
  bool just_asked_ = false;
  bool names_leavers_ = false;  // the last change of members has not chosen its own node
  bool leads_ = false;          // the store has named `leader_`
  bool elected_ = false;        // it has done so just now
  bool has_cast_ = false, done_ = false;
};

class SequenceGenerator : public Generator {
 public:
  explicit SequenceGenerator(std::shared_ptr<SequencePlayer> player) : player_(std::move(player)) {}

  Step Next(const Context& context, const GeneratorPtr& self) const override {
    Step blocked;
    if (gen::Blocked(context, self, &blocked)) return blocked;
    const std::optional<Op>& op = player_->Advance(context.time);
    if (op) return gen::Emit(context, *op, self);
    return player_->done() ? gen::Done() : gen::Pending(self, player_->Due(context.time));
  }

 private:
  std::shared_ptr<SequencePlayer> player_;
};

}  // namespace

PlayedSequences PlaySequences(const TestOptions& options, SequenceStage stage) {
  const auto player = std::make_shared<SequencePlayer>(options, std::move(stage));
  return {gen::Nemesis(std::make_shared<SequenceGenerator>(player)),
          [player](const Event& event) { player->Take(event); }};
}

}  // namespace cleave
