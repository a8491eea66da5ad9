// What the target's repair has done before the final reads, as the history records it.
#pragma once

#include "harness/verdict/run_checks.h"

namespace cleave {

inline constexpr char kRepairMark[] = "repaired";

/// One comparison of the replicas.
struct Disagreement {
  uint64_t compared = 0, differing = 0;  // objects
  std::string example = {};              // a key that differs
};

struct RepairRecord {
  Disagreement before, after;
  std::string failure = {};  // why some node was not repaired
  bool tried = true;
};

Json ToJson(const RepairRecord& record);

/// Has a result if the target names a repair. Unless that has succeeded, it doubts divergences.
std::optional<CheckResult> JudgeRepair(const RunFacts& facts);

}  // namespace cleave
