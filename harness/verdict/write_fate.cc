// See write_fate.h.
#include "harness/verdict/write_fate.h"

#include <algorithm>
#include <map>
#include <set>

#include "harness/base/json_at.h"
#include "harness/history/anomalies.h"
#include "harness/record/struck_faults.h"
#include "harness/verdict/other_keys.h"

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
  const AnomalyInfo info = AnomalyNamed(anomaly.name);
  if (info.Has(AnomalyInfo::kGone) && anomaly.operations.size() == 2) {
    const Operation &write = ops[anomaly.operations[0]], &last = ops[anomaly.operations[1]];
    const auto first = std::ranges::find_if(ops, [&](const Operation& op) {
      return op.function == kRead && op.outcome == Outcome::kOk && op.key == last.key &&
             op.call > write.ret && op.output == last.output;
    });
    if (first != ops.end()) return static_cast<uint32_t>(first - ops.begin());
  }
  const Json& accused = ListAt(anomaly.detail, "accused");
  if (!info.Has(AnomalyInfo::kStale) || accused.size() != 1) return std::nullopt;
  for (const uint32_t i : anomaly.operations) {
    if (accused[0] == ops[i].call && ops[i].function == kRead) return i;
  }
  return std::nullopt;
}

/// Whether a node that had only fallen behind could have given this read, which misses `newer`. It
/// could if it has never shown the newer value, or if a fault may have led it to an old leader.
bool MayBeBehind(const History& history, const std::vector<FaultSpan>& faults, uint32_t read,
                 uint32_t newer) {
  const auto ops = history.operations();
  const Position final_phase = FinalPhase(history);
  bool knew = history.nodes()[newer] == history.nodes()[read], stays = false;
  for (uint32_t i = newer; i < ops.size(); ++i) {
    const Operation& op = ops[i];
    if (op.key != ops[read].key || op.function != kRead || op.outcome != Outcome::kOk) continue;
    stays = op.call > final_phase && op.output == ops[read].output;
    knew = knew || (history.nodes()[i] == history.nodes()[read] && op.ret < ops[read].call &&
                    op.output == ValueStoredBy(history, ops[newer]));
  }
  const auto overlaps = [&](const FaultSpan& fault) {
    return !fault.refused && fault.asked.position < ops[read].ret && fault.last() > ops[newer].call;
  };
  return !stays && (!knew || std::ranges::any_of(faults, overlaps));
}

/// A client or a relay that retries may apply one write twice. Then its value is read, replaced
/// while the write is still open, and read again by `read`. No replaced value ever comes back.
std::optional<WriteFate> WriteUndoneByRepeat(const History& history,
                                             const std::vector<FaultSpan>& faults, uint32_t read) {
  const auto ops = history.operations();
  const Operation& again = ops[read];
  if (again.function != kRead || again.outcome != Outcome::kOk) return std::nullopt;
  std::optional<uint32_t> source, sight, undone;
  std::set<ValueId> replaced;
  for (uint32_t i = 0; i < ops.size(); ++i) {
    const Operation& op = ops[i];
    if (op.key != again.key || op.outcome == Outcome::kFail) continue;
    const ValueId stored = ValueStoredBy(history, op);
    if (stored == again.output) {
      if (op.call < again.ret) source = i;
    } else if (stored != kNoValue) {
      if (!sight || op.call < ops[*sight].ret || op.ret > again.call) continue;
      undone = i;
      replaced.insert(stored);
    } else if (op.function == kRead && op.outcome == Outcome::kOk) {
      if (!sight && op.output == again.output) sight = i;
      if (op.call > again.ret && replaced.contains(op.output)) return std::nullopt;
    }
  }
  // A cas would fail the second time.
  if (!source || !sight || !undone || ops[*source].function != kWrite) return std::nullopt;
  if (history.times()[*source].ret < history.times()[*undone].call) return std::nullopt;
  const WriteFate::Repeat repeat = {*source, *sight, MayBeBehind(history, faults, read, *undone)};
  return WriteFate{.write = *undone, .miss = read, .repeat = repeat};
}

/// Has only the write, the read that missed it, and the repeat.
std::optional<WriteFate> MissOfAnomaly(const History& history, const Anomaly& anomaly,
                                       const std::vector<FaultSpan>& faults) {
  if (AnomalyNamed(anomaly.name).Has(AnomalyInfo::kStale | AnomalyInfo::kGone)) {
    for (const uint32_t read : anomaly.operations) {
      if (auto fate = WriteUndoneByRepeat(history, faults, read)) return fate;
    }
  }
  const std::optional<uint32_t> miss = ReadThatMissed(history, anomaly);
  if (!miss) return std::nullopt;
  const std::optional<uint32_t> write =
      WriteMissedBy(history, anomaly, history.operations()[*miss]);
  if (!write) return std::nullopt;
  return WriteFate{.write = *write, .miss = *miss};
}

bool FaultStartsOrEnds(const std::vector<FaultSpan>& faults, Position from, Position to) {
  return std::ranges::any_of(faults, [&](const FaultSpan& fault) {
    return !fault.refused && !IsOfAudit(fault) &&
           ((fault.asked.position < to && fault.begun.position > from) ||
            (fault.stopped.position < to && fault.healed.position > from));
  });
}

}  // namespace

std::optional<WriteFate> FateOfMissedWrite(const History& history, const Anomaly& anomaly,
                                           const std::vector<FaultSpan>& faults) {
  const std::optional<WriteFate> missed = MissOfAnomaly(history, anomaly, faults);
  if (!missed && anomaly.detail.contains("missed")) return FateOfMissedChange(history, anomaly);
  if (!missed) return FateOfLostRecord(history, anomaly);
  WriteFate fate = *missed;
  fate.last_miss = fate.miss;
  const auto ops = history.operations();
  const Operation &stale = ops[fate.miss], &write = ops[fate.write];
  Position first_miss = stale.ret;
  const ValueId value = ValueStoredBy(history, write);
  std::map<uint16_t, uint32_t> last_reads;  // by node
  std::set<ValueId> newer = {value};        // and the values of the writes after it
  bool deleted = false;
  for (uint32_t i = 0; i < ops.size(); ++i) {
    const Operation& op = ops[i];
    if (op.key != stale.key || op.outcome == Outcome::kFail) continue;
    deleted = deleted || (op.function == kDelete && i > fate.write);
    if (op.call > write.ret) newer.insert(ValueStoredBy(history, op));
    if (op.function != kRead || op.outcome != Outcome::kOk) continue;
    last_reads[history.nodes()[i]] = i;
    if (op.output == stale.output && i > fate.miss && !deleted) fate.last_miss = i;
    if (op.output == stale.output && op.call > write.ret) first_miss = std::min(first_miss, op.ret);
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
  } else if (fate.seen_before || fate.seen_after) {
    fate.kind = WriteFate::kVanished;
  } else {
    const bool too_late = FaultStartsOrEnds(faults, write.call, first_miss);
    fate.kind = too_late ? WriteFate::kNotRead : WriteFate::kNeverSeen;
  }
  return fate;
}

}  // namespace cleave
