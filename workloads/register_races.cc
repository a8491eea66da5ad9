// register-create and register-cas: the threads of a key race with one condition, against each
// other and against plain writes and deletes. race_stages.h plays the plans. In the workload
// register, a slow store has moved on before most cas arrive.
#include <algorithm>

#include "workloads/built_in.h"
#include "workloads/key_groups.h"
#include "workloads/race_stages.h"
#include "workloads/read_back.h"
#include "workloads/recent_keys.h"

namespace cleave {
namespace {

constexpr int kRivals = 4;
constexpr int64_t kPlansOfRaces = 3, kOpsPerRound = 30, kMostRounds = 100;

/// The plans are short, because a stage may take a second.
struct RaceOptions {
  bool overwrites, deletes;
  int64_t rounds;
};

RaceStage Alone(RaceMove move) { return {{move}}; }
RaceStage RaceOf(RaceMove move) { return RaceStage(kRivals, RaceScript{move}); }

/// The intruder must arrive between a condition and its write, so its place varies.
RaceStage WithIntruder(RaceMove move, RaceMove intruder, int64_t turn) {
  RaceStage stage(2, RaceScript{move});
  stage.insert(stage.begin() + (turn + 1) % 3, RaceScript{intruder});
  return stage;
}

/// What applications do: each reads, and replaces what it has read.
RaceStage Loops(bool with_writer) {
  using enum RaceMove;
  RaceStage stage(kRivals - (with_writer ? 1 : 0), {kRead, kSwapOfRead, kRead, kSwapOfRead});
  if (with_writer) stage.insert(stage.begin() + 1, RaceScript(2, kWrite));
  return stage;
}

void Append(const RacePlan& more, RacePlan* plan) { plan->append_range(more); }

RacePlan PlanOfCreates(const RaceOptions& with, int64_t key) {
  using enum RaceMove;
  const int64_t kind = key % kPlansOfRaces;
  if (kind == 1 && with.overwrites)
    return {WithIntruder(kCreate, kWrite, key / kPlansOfRaces), Alone(kCreate)};
  RacePlan plan = {RaceOf(kCreate), Alone(kCreate)};
  if (kind == 0 && with.overwrites) Append({Alone(kWrite), Alone(kCreate)}, &plan);
  for (int64_t n = 0; kind == 2 && with.deletes && n < 2 * with.rounds; ++n)
    Append({Alone(kDelete), RaceOf(kCreate)}, &plan);
  return plan;
}

RacePlan PlanOfSwaps(const RaceOptions& with, int64_t key) {
  using enum RaceMove;
  const int64_t kind = key % kPlansOfRaces;
  RacePlan plan = {Alone(kWrite)};
  for (int64_t n = 0; n < with.rounds; ++n) {
    const int64_t turn = key / kPlansOfRaces + n;
    if (kind == 2 && with.deletes) {
      Append({Alone(kDelete), Alone(kLateSwap), Alone(kWrite), WithIntruder(kSwap, kDelete, turn),
              Loops(false), Alone(kWrite), RaceOf(kSwap)},
             &plan);
    } else if (kind == 1 && with.overwrites) {
      Append({WithIntruder(kSwap, kWrite, turn), Loops(true), WithIntruder(kSwap, kWrite, turn + 1),
              Loops(false)},
             &plan);
    } else {
      Append({RaceOf(kSwap), Alone(kLateSwap)}, &plan);
      if (with.overwrites) Append({Alone(kWrite), Alone(kLateSwap)}, &plan);
      Append({RaceOf(kSwap), Loops(false)}, &plan);
    }
  }
  return plan;
}

/// `last_writes` show that a node serves each function again.
Workload WorkloadOfRaces(const WorkloadOptions& options,
                         RacePlan (*plan)(const RaceOptions&, int64_t key),
                         std::vector<Op> last_writes) {
  const RaceOptions with = {
      options.writes_replace && !options.Misses("write"), !options.Misses("delete"),
      std::clamp<int64_t>(options.ops_per_key / kOpsPerRound, 1, kMostRounds)};
  Workload workload;
  workload.interface = "register";
  workload.functions = {"read", "cas"};
  if (with.deletes) {
    workload.functions.emplace_back("delete");
    last_writes.push_back(MakeOp("delete"));
  }
  workload.write_again = [last_writes](int64_t n) {
    std::vector<Op> ops = last_writes;
    for (Op& op : ops) op.key = KeyName(n);
    return ops;
  };
  const auto reads = std::make_shared<ReadsOfThreads>();
  workload.on_result = [reads](int32_t thread, const std::string& f, const Json&, const Json& got) {
    if (f == "read") (*reads)[thread] = got;
  };
  const int threads = GroupsOfKeys(options, kRivals + 1).threads;
  const int64_t groups = (options.concurrency + threads - 1) / threads;
  const auto play = [&](int64_t group) {
    return PlayRaces({group, groups, std::bind_front(plan, with), reads});
  };
  std::vector<std::pair<int, GeneratorPtr>> parts;
  for (int64_t group = 0; group + 1 < groups; ++group) parts.emplace_back(threads, play(group));
  workload.generator = gen::Reserve(std::move(parts), play(groups - 1));
  const auto read = [](int64_t key, int64_t) { return MakeOp("read", nullptr, KeyName(key)); };
  AddReadBack(options, {.live = groups, .read = read}, &workload);
  workload.checkers = {"conditions", "stats", "availability", "vacuous"};
  workload.repeatable_reads = true;
  return workload;
}

}  // namespace

Workload MakeRegisterCreate(const WorkloadOptions& options) {
  const bool writes = options.writes_replace && !options.Misses("write");
  std::vector<Op> last_writes = {MakeOp("cas", Json::array({nullptr, 1}))};
  if (writes) last_writes.push_back(MakeOp("write", 2));
  Workload workload = WorkloadOfRaces(options, PlanOfCreates, last_writes);
  workload.functions.emplace_back("create");
  if (writes) workload.functions.emplace_back("write");
  workload.write_used_keys = [](int64_t) { return std::vector<Op>(); };  // They exist by then.
  return workload;
}

Workload MakeRegisterCas(const WorkloadOptions& options) {
  Workload workload = WorkloadOfRaces(options, PlanOfSwaps,
                                      {MakeOp("write", 1), MakeOp("cas", Json::array({1, 2}))});
  workload.functions.emplace_back("write");
  WriteUsedKeys([](int64_t key, int64_t n) { return MakeOp("write", n, KeyName(key)); }, &workload);
  return workload;
}

}  // namespace cleave
