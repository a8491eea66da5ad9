// Finds the large values of --value-size that did not come back whole.
#pragma once

#include <optional>

#include "checkers/checker.h"

namespace cleave {

/// Nothing if no value is torn. No consistency level allows one.
std::optional<CheckResult> FindTornValues(const History& history);

}  // namespace cleave
