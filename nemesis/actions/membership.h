// The work of the action "membership": it removes nodes from the cluster, and undoes that by adding
// them again with empty disks. docs/membership.md is the guide.
#pragma once

#include <memory>

#include "harness/run/faults/membership_action.h"
#include "nemesis/actions/action_work.h"

namespace cleave {

/// A parameter. If it is true, each removal after the first waits for a new leader.
inline constexpr char kAcrossElections[] = "across-elections";

/// Checks the parameters. If they name neither nodes nor a shape, it chooses a shape. Returns how
/// many nodes leave. Throws FaultError.
size_t PlanRemovals(FaultContext& context, Json* parameters);

std::shared_ptr<ActionWork> MakeMembershipWork(FaultContext& context, const StoreAction& action,
                                               const Json& parameters);

}  // namespace cleave
