// The trend's grid of tests and nights, with their builds.
#pragma once

#include <span>
#include <string>

#include "harness/commands/suite/pages/trend.h"

namespace cleave {

/// `nights` are in their order. It has only the latest ones.
std::string TrendGrid(std::span<const TrendNight> nights);

}  // namespace cleave
