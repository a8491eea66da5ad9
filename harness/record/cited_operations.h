// The operations to which an anomaly of results.json refers.
#pragma once

#include <optional>
#include <vector>

#include "harness/base/json.h"
#include "harness/history/history.h"

namespace cleave {

/// The operation whose invocation is event `position`. results.json refers to operations this way.
std::optional<uint32_t> OperationAt(const History& history, uint64_t position);

/// The operations that an anomaly of results.json cites. Skips those that the history does not
/// contain.
std::vector<uint32_t> OperationsOf(const Json& anomaly, const History& history);

/// The operations that the anomaly's sentence blames; none if it only says that some conflict.
std::vector<uint32_t> BlamedOperations(const History& history, const Json& detail);

}  // namespace cleave
