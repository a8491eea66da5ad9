// If a history can be read in several ways, the evidence must not depend on the reading. A user who
// sees a correct operation accused dismisses the whole verdict.
#pragma once

#include <algorithm>

#include "harness/history/verdict.h"

namespace cleave {

/// Leaves out the anomalies that cite a `doubtful(operation)`. If no anomaly would remain, it
/// changes nothing and returns false.
template <class Doubtful>
bool KeepCertainAnomalies(CheckResult* result, Doubtful doubtful) {
  const auto uncertain = [&](const Anomaly& anomaly) {
    return std::ranges::any_of(anomaly.operations, doubtful);
  };
  if (std::ranges::all_of(result->anomalies, uncertain)) return false;
  const uint64_t left_out = std::erase_if(result->anomalies, uncertain);
  result->anomaly_count -= std::min(left_out, result->anomaly_count);
  return true;
}

}  // namespace cleave
