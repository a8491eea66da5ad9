// Judges the changes of members by their events: see docs/membership.md.
#pragma once

#include <optional>

#include "harness/controller/judge/run_checks.h"

namespace cleave {

/// A run is no pass if nodes that `membership` has removed were not back at the end, because they
/// may pass their probes all the same. It is invalid if a healthy cluster has taken a node before,
/// and now never does. The result also counts the changes that timed out. Otherwise there is none.
std::optional<CheckResult> JudgeMembers(const RunFacts& facts);

/// A fault that was not healed usually excuses a store that stays down. But a change of members
/// cannot be undone without the store. So this takes that excuse away, if the servers run with
/// their disks and none of the members serves.
void BlameStuckChange(const RunFacts& facts, Recovery* recovery);

}  // namespace cleave
