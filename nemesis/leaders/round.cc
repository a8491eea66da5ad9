// See round.h. The chances were tuned on bugs that had been planted in a Raft library.
#include "nemesis/leaders/round.h"

#include <algorithm>

#include "harness/base/format.h"
#include "harness/base/random.h"
#include "nemesis/leaders/fault_order.h"

namespace cleave {
namespace {

/// Restarts and long absences take the time of several rounds, and a restart also repairs damage.
constexpr double kChanceOfAbsence = 0.1, kChanceOfRestart = 0.15;
/// Most bugs of elections and of log repair need uncommitted entries.
constexpr double kChanceOfTail = 0.75;
constexpr int kLongestTail = 50;
constexpr double kOften = 0.5, kSometimes = 0.25;

class RoundDice {
 public:
  RoundDice(const LeaderStormPlan& plan, int64_t number)
      : plan_(plan), random_(Random::For(plan.seed, Format("round {}", number))) {}

  uint64_t Seed() { return random_.Next(); }
  bool Has(double chance, const char* ingredient = "") {
    return random_.Chance(chance) && Allows(ingredient);
  }
  bool Allows(const char* ingredient) const { return !plan_.without.contains(ingredient); }
  int OneOf(const std::vector<int>& values) { return values[random_.Below(values.size())]; }

  CrashKind Crash(double chance, double of_power_loss) {
    const bool kills = Has(chance, "kill"), power = Has(of_power_loss, "power-loss");
    const CrashKind loss = Has(kOften) ? CrashKind::kTornPowerLoss : CrashKind::kPowerLoss;
    return !kills ? CrashKind::kNone : power ? loss : CrashKind::kKill;
  }

  /// A store writes and syncs all the time, but mostly makes and removes files for its snapshots.
  /// A power loss often undoes a half-done step, so most crashes are kills.
  AimedCrash Aim() {
    // A node that restarts takes its snapshot again, so one absence serves for several points.
    constexpr int kCrashesInSnapshot = 4;
    constexpr double kChanceOfUsualCalls = 0.15;
    AimedCrash aim = {Crash(1, kSometimes), {"write", "sync"}, OneOf({1, 2, 3, 5, 8})};
    if (!Has(kChanceOfUsualCalls)) {
      aim = {aim.crash, {"create", "rename", "remove", "truncate", "link"}, 1, kCrashesInSnapshot};
    }
    const bool fails = Has(kSometimes, "error-point") && aim.crash != CrashKind::kNone;
    if (!Has(1, "crash-point")) aim.crash = CrashKind::kNone;
    if (fails) aim.crash = CrashKind::kDiskError;
    return aim;
  }

 private:
  const LeaderStormPlan& plan_;
  Random random_;
};

/// A later snapshot would repair the damage of an earlier one. So each node leads before the next
/// absence, and only the bare majority of the last write can decide who leads next.
void DrawSnapshotRound(int nodes, RoundDice& dice, LeaderRound* round) {
  round->long_absence = dice.Has(1, "absence") && round->number % nodes == 1;
  for (int node = 0; node < nodes && round->long_absence; ++node) {
    round->aimed.push_back(dice.Aim());
  }
  round->drops_at_return = dice.Has(kOften, "reset");
  round->reads = 12;
  round->writes = 3;
  round->bare_majority = true;
}

/// It does not depend on the ingredients that the storm leaves out.
struct DrawnTail {
  int length = 0;
  bool occurs = false;
};

DrawnTail DrawUsualRound(RoundDice& dice, LeaderRound* round) {
  round->long_absence = dice.Has(kChanceOfAbsence, "absence");
  round->returns = dice.Has(kOften);
  round->drops_at_return = dice.Has(kOften, "reset");
  round->reads = dice.OneOf({1, 3, 12});
  round->writes = dice.OneOf({1, 1, 3, 10});
  round->asks_old_leader = dice.Has(kOften);
  round->bare_majority = dice.Has(kOften);
  round->slow = dice.Has(kOften, "delay");
  const DrawnTail tail = {dice.OneOf({2, 10, kLongestTail}), dice.Has(kChanceOfTail)};
  round->tail = tail.occurs && dice.Allows("tail") ? tail.length : 0;
  round->one_way = dice.Has(kSometimes, "one-way");
  round->drops = dice.Has(kOften, "reset");
  round->false_start = dice.Has(kSometimes, "false-start");
  round->pauses = dice.Has(kSometimes, "pause");
  return tail;
}

/// A blackout and late answers each need a quiet moment, so they take the place of other steps.
/// But a wrong vote needs an absent node whose log is longer than that of the leaders after it. So
/// the longest tails stay, and no tail is outgrown unless its node returns anyway.
void VaryUsualRound(RoundDice& dice, bool blackouts, DrawnTail tail, LeaderRound* round) {
  constexpr double kChanceOfLateAnswers = 0.45;
  constexpr int kRoundsPerBlackout = 4;
  const bool lone_entry = dice.Has(1 - kSometimes) && tail.length == 2;
  if (lone_entry) round->tail = std::min(round->tail, 1);
  round->outgrows_tail = dice.Has(1, "absence") && round->returns;
  // Some stores log their reads.
  round->follower_reads = dice.Has(kOften, "follower-reads") && !lone_entry;
  round->silence = dice.Has(kSometimes, "silence");
  const bool spare = round->returns && tail.length < kLongestTail;
  const bool late = dice.Has(kChanceOfLateAnswers) && spare;
  const bool dark =
      blackouts ? round->number % kRoundsPerBlackout == 0 : dice.Has(kSometimes) && spare;
  if (!late && !dark) {
    if (tail.occurs || !round->returns) return;
    // The old leader votes for nobody whose log is shorter than its own.
    round->bare_majority = round->slow = round->follower_reads = false;
    round->rivals = dice.Allows("rivals");
    return;
  }
  round->tail = 0;
  round->one_way = round->slow = round->false_start = round->pauses = round->follower_reads = false;
  round->returns = true;
  round->bare_majority = !late;
  std::ranges::fill(round->restarts, CrashKind::kNone);
  const auto when = dice.Has(kSometimes) ? LeaderRound::kBeforeWaking : LeaderRound::kAfterWaking;
  if (late && dice.Has(1, "late-answers") && dice.Has(1, "pause")) round->late_answers = when;
  round->blackout = !late && dice.Has(1, "kill") && dice.Has(1, "power-loss");
}

/// The steps that have a place in the usual order give way to the drawn one. The logs are equal, so
/// that the first candidate wins, and a tail is always open.
void ReorderRound(FaultOrder order, RoundDice& dice, DrawnTail tail, LeaderRound* round) {
  if (!order.pauses && !order.struck.empty()) order.crash = dice.Crash(1, kOften);
  order.pauses = order.pauses && dice.Allows("pause");
  round->returns = true;
  round->tail = dice.Allows("tail") ? tail.length : 0;
  round->bare_majority = round->slow = round->false_start = round->pauses = false;
  round->one_way = round->one_way && order.moment == FaultOrder::kAfterCut;
  round->restarts.clear();
  round->order = std::move(order);
}

/// In a cycle of a storm of snapshots, each node leads once.
enum class SnapshotCycle : uint8_t { kAbsence, kTails, kCrashes };

SnapshotCycle CycleOfRound(int nodes, int64_t number) {
  using enum SnapshotCycle;
  const int64_t cycle = (number - 1) / nodes;
  if (cycle <= 2) return kAbsence;
  return std::array{kCrashes, kAbsence, kTails}[cycle % 3];
}

/// Once each node has led after an absence, some rounds go through the log in steps of one tail. So
/// a snapshot ends within a tail that contradicts it. Others end with their first aimed crash.
void VarySnapshotRound(int nodes, RoundDice& dice, LeaderRound* round) {
  const auto steps = [&](int64_t number) {
    return CycleOfRound(nodes, number) == SnapshotCycle::kTails;
  };
  if (steps(round->number + 1) && dice.Has(1, "tail")) round->tail = kLongestTail;
  if (CycleOfRound(nodes, round->number) == SnapshotCycle::kCrashes) {
    AimedCrash aim = dice.Aim();
    if (aim.crash == CrashKind::kNone || !dice.Allows("absence") || !dice.Allows("order")) return;
    aim.times = 1;
    aim.cuts = round->long_absence = true;
    round->aimed.assign(nodes, aim);
  }
  if (!steps(round->number)) return;
  round->outgrows_tail = dice.Has(1, "absence");
  round->drops_at_return = dice.Has(1, "reset");
  round->long_absence = false;
  round->aimed.clear();
}

CrashKind CrashWithout(const std::set<std::string>& without, CrashKind crash) {
  if (without.contains("kill") || crash == CrashKind::kNone) return CrashKind::kNone;
  const bool left_out =
      without.contains(crash == CrashKind::kDiskError ? "error-point" : "power-loss");
  return left_out ? CrashKind::kKill : crash;
}

/// It changes nothing in a round that was drawn without these ingredients.
LeaderRound RoundWithout(const std::set<std::string>& without, LeaderRound round) {
  static constexpr std::pair<const char*, bool LeaderRound::*> kNeeds[] = {
      {"absence", &LeaderRound::long_absence},
      {"absence", &LeaderRound::outgrows_tail},
      {"reset", &LeaderRound::drops_at_return},
      {"reset", &LeaderRound::drops},
      {"delay", &LeaderRound::slow},
      {"one-way", &LeaderRound::one_way},
      {"false-start", &LeaderRound::false_start},
      {"pause", &LeaderRound::pauses},
      {"follower-reads", &LeaderRound::follower_reads},
      {"kill", &LeaderRound::blackout},
      {"power-loss", &LeaderRound::blackout},
      {"silence", &LeaderRound::silence},
      {"rivals", &LeaderRound::rivals}};
  const auto lacks = [&without](const char* ingredient) { return without.contains(ingredient); };
  for (const auto& [ingredient, flag] : kNeeds) round.*flag = round.*flag && !lacks(ingredient);
  if (lacks("tail")) round.tail = 0;
  if (lacks("late-answers") || lacks("pause")) round.late_answers = LeaderRound::kNever;
  for (CrashKind& crash : round.restarts) crash = CrashWithout(without, crash);
  for (AimedCrash& aim : round.aimed) {
    aim.crash = CrashWithout(without, aim.crash);
    if (lacks("crash-point") && aim.crash != CrashKind::kDiskError) aim.crash = CrashKind::kNone;
  }
  if (round.CutsAtCrash() && (lacks("order") || round.aimed[0].crash == CrashKind::kNone)) {
    round.long_absence = false;
  }
  if (!round.long_absence) round.aimed.clear();
  if (lacks("order")) round.order.reset();
  if (!round.order) return round;
  round.order->crash = CrashWithout(without, round.order->crash);
  round.order->pauses = round.order->pauses && !lacks("pause");
  return round;
}

}  // namespace

LeaderRound DrawLeaderRound(const LeaderStormPlan& plan, int nodes, int64_t place) {
  LeaderRound round = {.number = place + 1};
  if (place >= nodes && !plan.rounds.empty()) {
    round.number = plan.rounds[(place - nodes) % std::ssize(plan.rounds)];
  }
  const auto drawn = plan.drawn.find({round.number, nodes});
  if (drawn != plan.drawn.end()) return RoundWithout(plan.without, drawn->second);
  RoundDice dice(plan, round.number);
  round.seed = dice.Seed();
  if (round.number <= nodes) return round;
  if (plan.snapshots) DrawSnapshotRound(nodes, dice, &round);
  const DrawnTail tail = plan.snapshots ? DrawnTail() : DrawUsualRound(dice, &round);
  for (int node = 0; node < nodes; ++node) {
    round.restarts.push_back(dice.Crash(kChanceOfRestart, kOften));
  }
  const std::optional<FaultOrder> order = DrawFaultOrder(plan.seed, round.number);
  if (plan.snapshots) {
    VarySnapshotRound(nodes, dice, &round);
  } else if (order && dice.Allows("order")) {
    ReorderRound(*order, dice, tail, &round);
  } else {
    VaryUsualRound(dice, plan.blackouts, tail, &round);
  }
  return round;
}

}  // namespace cleave
