// See plan_storm.h.
#include "harness/plan/plan_storm.h"

#include "harness/base/format.h"
#include "harness/base/suggest.h"
#include "harness/base/words.h"
#include "harness/plan/mechanisms.h"
#include "nemesis/actions/action.h"
#include "nemesis/leaders/round.h"
#include "nemesis/registry.h"
#include "nemesis/sequences/sequences.h"
#include "nemesis/storm_names.h"

namespace cleave {
namespace {

/// Once such a fault has ended, the same members have all their data.
bool CanJoinStorm(const TargetInfo& target, const FaultInfo& fault) {
  if (!MixesFreely(fault)) return false;
  const StoreAction* const action = FindAction(target.actions, fault.name);
  return action == nullptr || (!action->changes_members && action->then == StoreAction().then);
}

}  // namespace

bool HasAvoidedClock(const Plan& plan) {
  const auto is_clock = [](const FaultInfo* row) {
    return row != nullptr && row->strikes == Strikes::kClocks;
  };
  const auto names_clock = [&](const std::string& word) { return is_clock(ResolveFault(word)); };
  return std::ranges::any_of(plan.faults, is_clock) &&
         std::ranges::any_of(AvoidedOnAnyNode(*plan.target), names_clock);
}

void RequireLeaderStorm(const Plan& plan) {
  const TestOptions& options = plan.options;
  const auto storm = std::ranges::find_if(options.nemesis, [](const std::string& word) {
    return AnyFaultHas({word}, kForcesElections);
  });
  if (storm == options.nemesis.end()) {
    if (options.storm_without.empty()) return;
    throw UsageError(
        "--storm-without needs --nemesis storm:leaders, storm:snapshots or storm:strikes");
  }
  const std::vector<std::string> known(kStormIngredients.begin(), kStormIngredients.end());
  for (const std::string& word : options.storm_without) {
    if (std::ranges::contains(known, word)) continue;
    throw UsageError(UnknownWord("ingredient of a storm", word, known));
  }
  for (const std::string& other : options.nemesis) {
    if (other == *storm || AnyFaultHas({other}, kOnlySharpens)) continue;
    if (!CanJoinStorm(*plan.target, *ResolveFault(other))) {
      throw UsageError(
          Format("{} cannot be combined with {}, because it must know which nodes can serve",
                 *storm, other));
    }
    if (options.nemesis_overlap != "none") continue;
    throw UsageError(
        Format("{} lasts for the whole run, so {} would never start with --nemesis-overlap none",
               *storm, other));
  }
  if (!plan.HasFault(kSendsRequests)) return;
  if (!plan.workload.write_once) {
    throw UsageError(
        Format("{} sends its own requests, so it needs --workload register, and a store that "
               "promises more than eventual consistency",
               *storm));
  }
  if (options.ops > 0 || options.calm > 0) {
    throw UsageError(
        Format("{} takes neither --ops nor --calm: give --rounds or --time-limit", *storm));
  }
}

std::set<std::string> AvoidedInStorm(const std::vector<std::string>& avoid) {
  // A write may be on a bare majority, so the restart of one node can be as bad as that of all.
  static const std::map<std::string, std::vector<std::string>> kShapes = {
      {"kill", {"one", "leader", "minority", "all"}},
      {"power-loss", {"one", "leader", "minority", "all"}},
      {"pause", {"one", "leader"}},
      {"crash-point", {"kill"}},
      {"error-point", {"eio"}},
      {"reset", {"one"}},
      {"delay", {"all"}}};
  std::set<std::string> avoided;
  for (const auto& [fault, shapes] : kShapes) {
    for (const std::string& shape : shapes) {
      if (IsAvoided(avoid, fault, shape)) avoided.insert(fault);
    }
  }
  return avoided;
}

StormEquipment EquipStorm(const Plan& plan) {
  const TestOptions& options = plan.options;
  StormEquipment equipment;
  if (!plan.HasFault(kForcesElections)) return equipment;
  std::set<std::string>& without = equipment.without =
      AvoidedInStorm(AvoidedOnAnyNode(*plan.target));
  without.insert(options.storm_without.begin(), options.storm_without.end());
  std::vector<std::string> wanted = {"power-loss"};
  if (std::ranges::contains(options.nemesis, StormWord(kSnapshotsStorm))) {
    wanted.insert(wanted.end(), {"crash-point:kill", "error-point"});
  }
  for (const std::string& word : wanted) {
    const FaultInfo& row = *ResolveFault(word);
    if (without.contains("kill") || without.contains(row.name)) continue;
    if (const std::string why = WhyImpossible(row); why.empty()) {
      equipment.faults.push_back(&row);
    } else {
      without.insert(row.name);
      equipment.lacking.push_back(Format("the storm had no {}, for lack of {}", row.name, why));
    }
  }
  return equipment;
}

}  // namespace cleave
