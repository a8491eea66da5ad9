// See kind_needs.h.
#include "harness/commands/explore/kind_needs.h"

#include <algorithm>

#include "harness/base/words.h"
#include "harness/commands/explore/kinds.h"
#include "harness/history/faults/requested_fault.h"
#include "harness/plan/plan_clocks.h"
#include "harness/run/nodes/shard_mover.h"
#include "nemesis/sequences/move_faults.h"
#include "nemesis/storm_names.h"
#include "workloads/registry.h"
#include "workloads/types/data_types.h"

namespace cleave {

std::set<std::string> FixedOptions(const TestRequest& request) {
  std::set<std::string> fixed;
  for (const GivenOption& given : request.given()) fixed.insert(given.option->name);
  // A user's command is the workload, and makes its own load.
  if (fixed.contains("run")) fixed.insert({"workload", "rate", "concurrency", "op-timeout"});
  return fixed;
}

bool NeedsOtherNodes(const std::string& word) {
  const std::string fault = RequestedFault(word).fault;
  return fault == "replace" || fault == "damage" || fault == "disk-lies";
}

const FaultSequence& SequenceNamed(const std::string& name) {
  return *std::ranges::find(FaultSequences(), name, &FaultSequence::name);
}

bool SuitsSequence(const SearchSpace& space, const std::string& workload,
                   const FaultSequence& sequence) {
  if (sequence.needs.empty()) return true;
  TestRequest request = space.setup().request;
  if (!space.Fixed("workload")) request.Add(TestOptionNamed("workload"), workload);
  const std::vector<std::string> functions = space.setup().plan(request).workload.functions;
  return std::ranges::find_first_of(functions, sequence.needs) != functions.end();
}

TestRequest OptionsOfStorm(const SearchSpace& space, const std::string& kind,
                           const std::vector<std::string>& companions) {
  TestRequest options;
  if (RunKindNamed(kind).SendsOwnRequests() && !space.Fixed("workload")) {
    options.Set(&TestOptions::workload, TestOptions().workload);
  }
  std::vector<std::string> faults = companions;
  faults.insert(faults.begin(), StormWord(kind));
  options.Add(TestOptionNamed("nemesis"), Join(faults, ","));
  return options;
}

bool SendsKeyedTransactions(const std::string& workload) {
  return TraitsOfWorkload(workload).keyed &&
         std::ranges::any_of(FindWorkload(workload)->make({}).functions, OnlySomeCallsWrite);
}

bool CanStrikeMoves(const SearchSpace& space) {
  const auto is_usable_move = [&space](const StoreAction& action) {
    return IsMove(action) && space.Has("action", action.name);
  };
  return std::ranges::any_of(space.base().target->actions, is_usable_move) &&
         !FaultsFor(SequenceNamed(kMovesSequence), space.limits()).empty();
}

std::vector<const char*> KindsOfLogs(const SearchSpace& space) {
  std::vector<const char*> kinds = {kLastReplicaKind, kLateRequestsKind};
  std::erase_if(kinds, [&](const char* kind) {
    const std::string& wanted = RunKindNamed(kind).workload;
    const bool offered = space.base().options.workload == wanted || space.Has("workload", wanted);
    return !offered || FaultsFor(SequenceNamed(kind), space.limits()).empty();
  });
  return kinds;
}

bool HasMainDataType(const SearchSpace& space, const std::string& kind) {
  const WorkloadInfo& info = *FindWorkload(RunKindNamed(kind).workload);
  return info.make({}).interface == space.base().workload.interface;
}

std::string SequenceOfAimedWrites(const SearchSpace& space) {
  const Plan& base = space.base();
  if (base.options.workload != TestOptions().workload) return "";
  if (!space.Fixed("workload") && !space.Has("workload", base.options.workload)) return "";
  // Under `convergent`, any write may win.
  const bool orders_writes =
      base.options.consistency == "eventual" && base.target->traits.writes_replace;
  if (!orders_writes && !base.workload.write_once) return "";
  const std::string name = orders_writes ? kSlowClockSequence : kMinoritySequence;
  return FaultsFor(SequenceNamed(name), space.limits()).empty() ? "" : name;
}

bool MayHurry(const SearchSpace& space) {
  const Plan& base = space.base();
  return !space.Fixed("time-rate") && base.target->storms.variant.empty() &&
         !WantsFasterTime(base) && CheckFasterTime(base);
}

}  // namespace cleave
