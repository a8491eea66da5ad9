// See final_reads.h.
#include "checkers/final_reads.h"

#include <algorithm>

namespace cleave {

bool MarksFinalReads(const History& history) {
  return std::ranges::any_of(history.operations(), [](const Operation& op) { return op.final; });
}

std::vector<uint32_t> FinalReads(const History& history, std::span<const uint32_t> operations,
                                 bool marks) {
  boost::unordered_flat_map<int32_t, uint32_t> last;  // by process
  Position updated = 0;
  for (const uint32_t i : operations) {
    const Operation& op = history.operations()[i];
    last[op.process] = i;
    if (op.function != kRead) updated = std::max(updated, op.ret == kNever ? op.call : op.ret);
  }
  std::vector<uint32_t> reads;
  for (const uint32_t i : operations) {
    const Operation& op = history.operations()[i];
    if (op.function != kRead || op.outcome != Outcome::kOk || op.output == kNoValue) continue;
    if (marks ? op.final : last[op.process] == i && op.call >= updated) reads.push_back(i);
  }
  return reads;
}

}  // namespace cleave
