// Which anomaly does the most harm. Every headline and every list of findings begins with that one.
#pragma once

#include <vector>

#include "harness/history/anomalies.h"
#include "harness/history/verdict.h"

namespace cleave {

inline constexpr char kMajorityUnavailable[] = "majority-unavailable";

/// The first invalid check among those with the worst anomaly; nullptr if none is invalid.
const CheckResult* WorstCheck(const std::vector<CheckResult>& results);

}  // namespace cleave
