// The top of the trend: a row for each test, and a column for each night with its build.
#pragma once

#include <span>
#include <string>

#include "harness/suite/pages/trend.h"

namespace cleave {

/// `nights` are in their order. The grid has the latest of them, and the words below a test's name
/// follow all.
std::string TrendGrid(std::span<const TrendNight> nights);

}  // namespace cleave
