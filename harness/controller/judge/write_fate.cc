// See write_fate.h.
#include "harness/controller/judge/write_fate.h"

#include <algorithm>
#include <map>
#include <set>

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

/// The read that the anomaly blames. A loss cites the final read, but an earlier one may have
/// missed the write already.
std::optional<uint32_t> ReadThatMissed(const History& history, const Anomaly& anomaly) {
  const auto ops = history.operations();
  if (anomaly.name == "lost" && anomaly.operations.size() == 2) {
    const Operation &write = ops[anomaly.operations[0]], &last = ops[anomaly.operations[1]];
    const auto first = std::ranges::find_if(ops, [&](const Operation& op) {
      return op.function == kRead && op.outcome == Outcome::kOk && op.key == last.key &&
             op.call > write.ret && op.output == last.output;
    });
    if (first != ops.end()) return static_cast<uint32_t>(first - ops.begin());
  }
  const Json& accused = ListAt(anomaly.detail, "accused");
  if (anomaly.name != "stale-read" || accused.size() != 1) return std::nullopt;
  for (const uint32_t i : anomaly.operations) {
    if (accused[0] == ops[i].call && ops[i].function == kRead) return i;
  }
  return std::nullopt;
}

}  // namespace

std::optional<WriteFate> FateOfMissedWrite(const History& history, const Anomaly& anomaly) {
  const auto ops = history.operations();
  const std::optional<uint32_t> miss = ReadThatMissed(history, anomaly);
  if (!miss) return std::nullopt;
  const Operation& stale = ops[*miss];
  const std::optional<uint32_t> write = WriteMissedBy(history, anomaly, stale);
  if (!write) return std::nullopt;

  WriteFate fate = {WriteFate::kUntold, *write, *miss, std::nullopt, std::nullopt, *miss};
  const ValueId value = ValueStoredBy(history, ops[*write]);
  std::map<uint16_t, uint32_t> last_reads;  // by node
  std::set<ValueId> newer = {value};        // and the values of the writes after it
  bool deleted = false;
  for (uint32_t i = 0; i < ops.size(); ++i) {
    const Operation& op = ops[i];
    if (op.key != stale.key || op.outcome == Outcome::kFail) continue;
    deleted = deleted || (op.function == kDelete && i > *write);
    if (op.call > ops[*write].ret) newer.insert(ValueStoredBy(history, op));
    if (op.function != kRead || op.outcome != Outcome::kOk) continue;
    last_reads[history.nodes()[i]] = i;
    if (op.output == stale.output && i > *miss && !deleted) fate.last_miss = i;
    if (op.output != value) continue;
    if (op.call < stale.ret) fate.seen_before = i;
    if (op.call > stale.ret && !fate.seen_after) fate.seen_after = i;
  }
  // Only a miss after all faults have ended shows that the write stays away.
  const auto at_end = [&, phase = FinalPhase(history)](const std::set<ValueId>& results) {
    std::optional<uint32_t> latest;
    for (const auto& [node, read] : last_reads) {
      if (ops[read].call > phase && results.contains(ops[read].output))
        latest = std::max(latest.value_or(0), read);
    }
    return latest;
  };
  newer.erase(stale.output);
  const std::optional<uint32_t> lacks = at_end({stale.output}), shows = at_end(newer);
  if (deleted || !lacks) {
    if (fate.seen_after) fate.kind = WriteFate::kCameBack;
  } else if (shows) {
    fate.kind = WriteFate::kLackedByNode;
    fate.last_miss = *lacks;  // Another node may have missed it later, and then caught up.
    fate.last_sight = *shows;
  } else {
    fate.kind = fate.seen_before || fate.seen_after ? WriteFate::kVanished : WriteFate::kNeverSeen;
  }
  return fate;
}

}  // namespace cleave
