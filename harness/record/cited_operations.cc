// See cited_operations.h.
#include "harness/record/cited_operations.h"

#include <algorithm>

#include "harness/base/json_at.h"

namespace cleave {

std::optional<uint32_t> OperationAt(const History& history, uint64_t position) {
  const auto operations = history.operations();
  const auto it = std::lower_bound(operations.begin(), operations.end(), position,
                                   [](const Operation& op, uint64_t p) { return op.call < p; });
  if (it == operations.end() || it->call != position) return std::nullopt;
  return static_cast<uint32_t>(it - operations.begin());
}

std::vector<uint32_t> OperationsOf(const Json& anomaly, const History& history) {
  std::vector<uint32_t> found;
  const Json& operations = At(anomaly, "operations");
  if (!operations.is_array()) return found;
  for (const Json& operation : operations) {
    const Json& index = At(operation, "index");
    if (!index.is_number_integer() || index.get<double>() < 0) continue;
    if (const auto i = OperationAt(history, index.get<uint64_t>())) found.push_back(*i);
  }
  return found;
}

std::vector<uint32_t> BlamedOperations(const History& history, const Json& detail) {
  std::vector<uint32_t> blamed;
  for (const Json& call : ListAt(detail, "accused")) {
    if (!call.is_number_unsigned()) continue;
    if (const auto i = OperationAt(history, call.get<uint64_t>())) blamed.push_back(*i);
  }
  return blamed;
}

}  // namespace cleave
