// The list of all faults.
#pragma once

#include <span>
#include <string_view>

#include "harness/history/faults/requested_fault.h"
#include "harness/run/fault.h"

namespace cleave {

/// Every fault, in the order in which they are listed and healed.
std::span<const FaultInfo> Faults();
/// The shapes from which a fault without a shape chooses.
std::vector<std::string> UsualShapes(const FaultInfo& fault);
/// Returns nullptr if no fault and no declared action has this name.
const FaultInfo* FindFault(std::string_view name);
/// The row whose traits apply to a word such as "pause:short", or to a fault that starts with these
/// parameters. That is the selector's row if it has one. Returns nullptr like FindFault.
const FaultInfo* ResolveFault(std::string_view word, const Json& parameters = nullptr);
/// The same for an event or a step of a schedule, whatever its label.
const FaultInfo* ResolveFault(const FaultOperation& operation, const Json& parameters);
using FaultRows = std::vector<const FaultInfo*>;
/// The same for each word.
FaultRows ResolveFaults(const std::vector<std::string>& words);
/// The same for a fault of any table.
const FaultInfo& SelectedRow(const FaultInfo& fault, const Json& parameters);
/// Gives the selector a copy of the fault's row. The caller may change it until the next call.
FaultInfo& AddSelectorRow(FaultInfo* fault, std::string selector);
/// Whether the row of one of these words has one of the traits.
bool AnyFaultHas(const std::vector<std::string>& words, unsigned any_trait);
/// Whether this start needs no effect beside other faults. What a schedule names must be struck.
inline bool MayMiss(const FaultInfo& row, const Json& parameters) {
  return row.Has(kOnlySharpens) && !parameters.contains(row.implied_by);
}
/// Of the faults that a run names, those without whose effect it is vacuous.
std::vector<std::string> FaultsToProve(std::vector<std::string> named, size_t faults_of_run);
/// Whether the fault can be in force several times at once, on different nodes or links. The faults
/// of packets have only one state.
bool MayBeSeveral(const FaultInfo& fault);
/// Whether it lies between clients and the store. The package "all" leaves these faults out.
bool StrikesClients(const FaultInfo& fault);
/// Parameters with which the fault can hardly miss, for a run in which it has had no effect.
Json StrongParameters(const FaultInfo& fault);
/// Whether Cleave may put it beside any other fault by itself. A store that survives a lost or
/// damaged disk may need all its other nodes for that.
inline bool MixesFreely(const FaultInfo& fault) {
  return !fault.Has(kLeavesDamage | kForcesElections);
}
/// Whether it needs nothing of the nodes' machines.
inline bool WorksOnController(const FaultInfo& fault) { return fault.Has(kNeedsNoMachine); }

}  // namespace cleave
