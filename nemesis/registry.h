// The list of all faults.
#pragma once

#include <span>
#include <string_view>

#include "harness/run/fault.h"

namespace cleave {

/// Every fault, in the order in which they are listed and healed.
std::span<const FaultInfo> Faults();
/// The shapes from which a fault without a shape chooses.
std::vector<std::string> UsualShapes(const FaultInfo& fault);
/// Returns nullptr if no fault and no declared action has this name.
const FaultInfo* FindFault(std::string_view name);
/// Whether the fault can be in force several times at once, on different nodes or links. The faults
/// of packets have only one state.
bool MayBeSeveral(const FaultInfo& fault);
/// Whether it lies between clients and the store. The package "all" leaves these faults out.
bool StrikesClients(const FaultInfo& fault);
/// Parameters with which the fault can hardly miss, for a run in which it has had no effect.
Json StrongParameters(const FaultInfo& fault);
/// Whether it needs nothing of the nodes' machines.
inline bool WorksOnController(const FaultInfo& fault) { return fault.Has(kNeedsNoMachine); }

}  // namespace cleave
