// Judges polls that name the offset from which they read, as those of the workload log do.
#pragma once

#include <string>

#include "checkers/streaming/log_history.h"

namespace cleave {

/// Such a poll must return every record from its offset up to its last one, in order. A record
/// that a final poll lacks has `diverged` if another one has it, and is a `lost-write` otherwise.
/// Returns why a history without anomalies is undecided, or "". O(polled records · log records),
/// plus the records that polls lack.
std::string JudgeSeeks(const LogHistory& log, Findings* findings);

}  // namespace cleave
