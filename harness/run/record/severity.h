// Which anomaly does the most harm. Every headline and every list of findings begins with that one.
#pragma once

#include <string_view>
#include <vector>

#include "harness/history/verdict.h"

namespace cleave {

inline constexpr char kMajorityUnavailable[] = "majority-unavailable";

/// Whether the anomaly is only that the store has not served in time, as on a busy machine.
inline bool IsStandstill(std::string_view anomaly) {
  return anomaly == "did-not-recover" || anomaly == kMajorityUnavailable;
}

/// The worst first.
enum class Severity : uint8_t { kLostData, kWrongData, kBrokenInvariant, kNoRecovery, kCrash };

/// An anomaly with an unknown name counts as wrong data.
Severity SeverityOf(std::string_view anomaly);

/// The first invalid check among those with the worst anomaly; nullptr if none is invalid.
const CheckResult* WorstCheck(const std::vector<CheckResult>& results);

}  // namespace cleave
