// Tells from a history at which system calls faults have struck.
#pragma once

#include <optional>
#include <string>

#include "checkers/checker.h"

namespace cleave {

/// Always valid: it says how many points were struck. Nothing if no fault struck at one.
std::optional<CheckResult> SummarizePoints(const History& history);

/// A sentence on the last fault that struck the node at a call before this event, with the calls
/// that led there; "" if none did, or if another fault has struck the node since.
std::string LastPlaceOn(const History& history, const std::string& node, Position before);

}  // namespace cleave
