// Says which replica groups a run has attacked, and which of them had a write.
#pragma once

#include "harness/history/store_shape.h"
#include "harness/verdict/keys_on_disks.h"
#include "harness/verdict/run_checks.h"

namespace cleave {

/// Names the groups, and how Cleave knows them. A group has had a turn if a storm was played in it,
/// or if a fault has struck its leader. Any member stands in for a leader that is not known. Groups
/// without a turn are listed as not checked. No result if the run has recorded no groups.
std::optional<CheckResult> JudgeGroups(const RunFacts& facts);

/// The group whose disks got the write. It has no name if they do not tell.
ReplicaGroup GroupOfWrite(const History& history, const KeysOnDisks& disks,
                          const RecordedShape& recorded, uint32_t write);

}  // namespace cleave
