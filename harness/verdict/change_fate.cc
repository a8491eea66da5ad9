// The fate of a change that a read cannot name by its value: a delete, or a change of a folder.
#include <algorithm>

#include "harness/base/format.h"
#include "harness/base/json_at.h"
#include "harness/history/verdict_words.h"
#include "harness/verdict/write_fate.h"

namespace cleave {

std::optional<WriteFate> FateOfMissedChange(const History& history, const Anomaly& anomaly) {
  const auto ops = history.operations();
  const auto missed = std::ranges::find_if(
      anomaly.operations, [&](uint32_t i) { return At(anomaly.detail, "missed") == ops[i].call; });
  if (missed == anomaly.operations.end()) return std::nullopt;
  const Operation& change = ops[*missed];
  const bool of_folder = anomaly.detail.contains("element");
  const std::string value = history.values().ToShortText(change.input);
  WriteFate fate = {.write = *missed, .miss = std::ranges::max(anomaly.operations)};
  fate.last_miss = fate.miss;
  fate.change = {!of_folder
                     ? change.function == kDelete ? "the delete" : Format("the write of {}", value)
                 : change.function == kAdd ? Format("the add of {}", value)
                                           : Format("the removal of {}", value),
                 of_folder ? "listing" : "read"};
  const auto shows = [&](uint32_t read) {
    if (!of_folder) return ops[read].output == change.input;  // null, in a delete
    return HasElement(history, read, anomaly.detail) == (change.function == kAdd);
  };
  for (auto i = static_cast<uint32_t>(*missed + 1); i < ops.size() && !fate.seen_after; ++i) {
    const Operation& op = ops[i];
    if (op.key != change.key || op.outcome == Outcome::kFail) continue;
    if (op.function != kRead) {
      // Later reads may show this one instead.
      if (i > fate.miss && (!of_folder || op.input == change.input)) break;
    } else if (op.outcome == Outcome::kOk && shows(i)) {
      (op.call > ops[fate.miss].ret ? fate.seen_after : fate.seen_before) = i;
    } else if (op.outcome == Outcome::kOk && i > fate.miss) {
      fate.last_miss = i;
    }
  }
  if (fate.seen_after) fate.kind = WriteFate::kCameBack;
  return fate;
}

}  // namespace cleave
