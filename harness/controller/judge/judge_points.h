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

/// What last ended the node's server or struck it at a call before this event, as the end of a
/// sentence on the node: "after it was killed after `rename a` and before `sync .`". "" if nothing
/// did. `point` gets the point, or "".
std::string LastBlowTo(const History& history, const std::string& node, Position before,
                       std::string* point);

}  // namespace cleave
