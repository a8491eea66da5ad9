// The top of the trend: a row for each finding, with a cell for each night.
#pragma once

#include <span>
#include <string>
#include <vector>

#include "harness/commands/suite/pages/trend.h"

namespace cleave {

// `nights` are in their order.
/// All that are open after the last night, and then the closed ones, the latest first.
std::vector<NightFinding> FindingsOfTrend(std::span<const TrendNight> nights);

/// What one night says of a finding, in all of the finding's tests.
struct NightOfFinding {
  /// The first that holds for one of the tests wins.
  enum Kind : uint8_t { kFailed, kAccepted, kExpected, kPassed, kNotLookedFor, kNotRun };
  Kind kind = kNotRun;
  size_t failures = 0;
  size_t runs = 0;        // that have shown it, or could have
  std::string link = {};  // to a report of it, or else to the night
};
/// One for each night.
std::vector<NightOfFinding> NightsOfFinding(const NightFinding& finding,
                                            std::span<const TrendNight> nights);

/// A section; "" if there was no finding. It has cells only for the latest nights.
std::string TrendFindings(const std::vector<NightFinding>& findings,
                          std::span<const TrendNight> nights);

}  // namespace cleave
