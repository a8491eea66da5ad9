// What a search concludes from a target's declarations.
#pragma once

#include "harness/plan/plan.h"
#include "harness/plan/play_sequences.h"

namespace cleave {

/// Such a store gets its own sequences, and few other kinds of run. A store with a leader may
/// promise little too, as when its followers serve reads.
inline bool OnlyConvergesWithoutLeader(const Plan& plan) {
  const TargetInfo& target = *plan.target;
  if (target.storms.in_search || target.traits.leader.Declared()) return false;
  return PromisesOnlyConvergence(target, plan.options);
}

/// Whether the target's file has requests that write registers, as `init` makes them.
inline bool HasTableOfRequests(const TargetInfo& target) {
  return !target.traits.types_for_bursts.empty() || target.traits.process_per_operation;
}

/// Most users never add "storm" to their first file.
inline bool GetsStorms(const Plan& plan) {
  const TargetInfo& target = *plan.target;
  if (target.storms.in_search || target.traits.leader.serves_alone == true) return true;
  return HasTableOfRequests(target) && !OnlyConvergesWithoutLeader(plan);
}

}  // namespace cleave
