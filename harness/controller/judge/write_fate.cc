// See write_fate.h.
#include "harness/controller/judge/write_fate.h"

#include <algorithm>
#include <map>

#include "harness/base/json_at.h"
#include "harness/controller/judge/other_keys.h"
#include "harness/history/faults/fault_spans.h"

namespace cleave {
namespace {

/// The latest cited write that was known to have happened when the read was called.
std::optional<uint32_t> WriteMissedBy(const History& history, const Anomaly& anomaly,
                                      const Operation& read) {
  const auto ops = history.operations();
  std::optional<uint32_t> missed;
  for (const uint32_t i : anomaly.operations) {
    if (ops[i].function == kDelete) return std::nullopt;  // A read cannot name a delete.
    const ValueId value = ValueStoredBy(history, ops[i]);
    const auto shows = [&](uint32_t j) { return ops[j].output == value && ops[j].ret < read.call; };
    if (value == kNoValue || value == read.output || ops[i].outcome == Outcome::kFail) continue;
    if (ops[i].ret < read.call || std::ranges::any_of(anomaly.operations, shows)) missed = i;
  }
  return missed;
}

}  // namespace

std::optional<WriteFate> FateOfMissedWrite(const History& history, const Anomaly& anomaly) {
  const auto ops = history.operations();
  const Json& accused = ListAt(anomaly.detail, "accused");
  if (anomaly.name != "stale-read" || accused.size() != 1) return std::nullopt;
  const auto miss = std::ranges::find_if(anomaly.operations,
                                         [&](uint32_t i) { return accused[0] == ops[i].call; });
  if (miss == anomaly.operations.end() || ops[*miss].function != kRead) return std::nullopt;
  const Operation& stale = ops[*miss];
  const std::optional<uint32_t> write = WriteMissedBy(history, anomaly, stale);
  if (!write) return std::nullopt;

  WriteFate fate = {WriteFate::kUntold, *write, *miss, std::nullopt, std::nullopt, *miss};
  const ValueId value = ValueStoredBy(history, ops[*write]);
  std::map<uint16_t, uint32_t> last_reads;  // by node
  bool deleted = false;
  for (uint32_t i = 0; i < ops.size(); ++i) {
    const Operation& op = ops[i];
    if (op.key != stale.key || op.outcome == Outcome::kFail) continue;
    deleted = deleted || (op.function == kDelete && i > *write);
    if (op.function != kRead || op.outcome != Outcome::kOk) continue;
    last_reads[history.nodes()[i]] = i;
    if (op.output == stale.output && i > *miss && !deleted) fate.last_miss = i;
    if (op.output != value) continue;
    if (op.call < stale.ret) fate.seen_before = i;
    if (op.call > stale.ret && !fate.seen_after) fate.seen_after = i;
  }
  // Only a miss after all faults have ended shows that the write stays away.
  const auto at_end = [&, phase = FinalPhase(history)](ValueId result) {
    return std::ranges::any_of(last_reads, [&](const auto& last) {
      return ops[last.second].call > phase && ops[last.second].output == result;
    });
  };
  if (deleted || !at_end(stale.output)) {
    if (fate.seen_after) fate.kind = WriteFate::kCameBack;
  } else if (at_end(value)) {
    fate.kind = WriteFate::kLackedByNode;
  } else {
    fate.kind = fate.seen_before || fate.seen_after ? WriteFate::kVanished : WriteFate::kNeverSeen;
  }
  return fate;
}

}  // namespace cleave
