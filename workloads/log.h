// What the workloads of logs share: the positions of their polls, and the final polls.
#pragma once

#include "harness/run/workload.h"

namespace cleave {

int64_t NumberOfLogs(const WorkloadOptions& options);

using SendOfOne = Op (*)(const std::string& log, int64_t record);

/// Who must get a new record of each log after the final polls: see log_drain.h.
enum class LastReader : uint8_t { kNobody, kAnyClient, kGroup };

/// Each `poll` that `make` returns gets its offset. `send` makes the last writes of a run. The
/// caller fills in the functions.
Workload LogWorkload(const WorkloadOptions& options, gen::OpFunction make, SendOfOne send,
                     LastReader reader = LastReader::kNobody);

}  // namespace cleave
