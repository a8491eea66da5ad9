// The top of the trend: the findings, and a grid of tests and nights with their builds.
#pragma once

#include <span>
#include <string>

#include "harness/suite/pages/trend.h"

namespace cleave {

// `nights` are in their order.
/// All that are open after the last night, and then the closed ones, the latest first.
std::vector<NightFinding> FindingsOfTrend(std::span<const TrendNight> nights);
/// A section with the latest state of each finding; "" if there was none.
std::string TrendFindings(const std::vector<NightFinding>& findings);
/// It has only the latest nights.
std::string TrendGrid(std::span<const TrendNight> nights);

}  // namespace cleave
