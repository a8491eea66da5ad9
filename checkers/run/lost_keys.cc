// Finds keys that are gone at the end of a run. A level that allows stale reads accepts an absent
// key, but no store may forget what it has acknowledged.
#include <algorithm>
#include <unordered_map>
#include <unordered_set>

#include "checkers/final_reads.h"
#include "checkers/history_end.h"
#include "checkers/no_index.h"
#include "checkers/run/run_checkers.h"
#include "harness/history/convergence.h"
#include "harness/history/settled_reads.h"
#include "harness/history/verdict_words.h"

namespace cleave {
namespace {

/// Calls `visit(key, writes, value)` for each access of an ok operation.
template <class Visit>
void EachKeyAccess(const History& history, const Operation& op, const Visit& visit) {
  const ValueTable& values = history.values();
  if (op.outcome != Outcome::kOk) return;
  if (op.key != kNoKey && op.function == kRead) visit(history.keys()[op.key], false, op.output);
  if (op.key != kNoKey && op.function == kWrite) visit(history.keys()[op.key], true, op.input);
  if (op.function != kTxn || !values.IsList(op.output)) return;
  for (const ValueId micro : values.Elements(op.output)) {
    if (!values.IsList(micro) || values.Elements(micro).size() != 3) continue;
    const auto parts = values.Elements(micro);
    if (values.kind(parts[0]) != ValueKind::kString) continue;
    visit(parts[1], values.AsText(parts[0]) != "r", parts[2]);
  }
}

/// The keys that each node's last final read found absent, with the last of these reads.
std::unordered_map<ValueId, uint32_t> AbsentKeys(const History& history) {
  constexpr uint32_t kPresent = UINT32_MAX;
  const ValueTable& values = history.values();
  const Position begin = FinalPhase(history);
  const auto ops = history.operations();
  std::unordered_map<ValueId, uint32_t> keys;
  LastReads last(history);
  const SettledReads settled(history);
  for (auto i = static_cast<uint32_t>(ops.size()); i-- > 0 && ops[i].call > begin;) {
    EachKeyAccess(history, ops[i], [&](ValueId key, bool writes, ValueId value) {
      if (!writes && !last.IsLast(i, key)) return;
      const uint32_t latest = keys.try_emplace(key, i).first->second;
      if (latest == kPresent || settled.Between(ops[i], ops[latest])) return;
      const bool empty = value == kNull || (values.IsList(value) && values.Elements(value).empty());
      if (!empty) keys[key] = kPresent;
    });
  }
  std::erase_if(keys, [](const auto& key) { return key.second == kPresent; });
  for (const Operation& op : ops) {  // A key that somebody has deleted may be absent.
    const bool deletes = op.function == kDelete && op.outcome != Outcome::kFail;
    if (deletes && op.key != kNoKey) keys.erase(history.keys()[op.key]);
  }
  const HistoryEnd end(history);
  std::erase_if(keys, [&](const auto& key) { return end.CaughtUp(ops[key.second].key); });
  return keys;
}

/// What each node's last final read shows of a key.
struct FinalValue {
  ValueId value;
  uint32_t read;              // the last one
  bool agreed = true;         // all show `value`
  Position written = kNever;  // when the write of `value` was acknowledged
  uint32_t seen_by = kNone;   // the last operation that has read `value`
};

std::unordered_map<ValueId, FinalValue> FinalValues(const History& history) {
  const ValueTable& values = history.values();
  const Position begin = FinalPhase(history);
  const auto ops = history.operations();
  std::unordered_map<ValueId, FinalValue> keys;
  LastReads last(history);
  const SettledReads settled(history);
  for (auto i = static_cast<uint32_t>(ops.size()); i-- > 0 && ops[i].call > begin;) {
    EachKeyAccess(history, ops[i], [&](ValueId key, bool writes, ValueId value) {
      if (!writes && !last.IsLast(i, key)) return;
      FinalValue& known = keys.try_emplace(key, FinalValue{value, i}).first->second;
      if (settled.Between(ops[i], ops[known.read])) return;
      const bool lists = values.IsList(value) && values.IsList(known.value);
      const bool same =
          lists ? std::ranges::equal(values.Elements(value), values.Elements(known.value))
                : value == known.value;
      known.agreed = known.agreed && same && !writes;
    });
  }
  std::erase_if(keys, [](const auto& key) { return !key.second.agreed; });
  return keys;
}

/// Whether operation `i`, which wrote `value`, must have left another state than the final one.
/// Blind writes to a register may take effect in any order, so they prove nothing.
bool IsMissing(const History& history, uint32_t i, ValueId value, const FinalValue& final) {
  const ValueTable& values = history.values();
  const Operation& op = history.operations()[i];
  if (!values.IsList(final.value)) return final.seen_by == i && final.written < op.call;
  return op.function == kTxn && std::ranges::count(values.Elements(final.value), value) == 0;
}

uint64_t CountWrittenKeys(const History& history) {
  std::unordered_set<ValueId> keys;
  for (const Operation& op : history.operations()) {
    EachKeyAccess(history, op, [&](ValueId key, bool writes, ValueId) {
      if (writes) keys.insert(key);
    });
  }
  return keys.size();
}

/// `count` is of keys, among `written_keys`. If that is 0, it is of writes.
CheckResult LostResult(Anomaly first, uint64_t count, uint64_t written_keys = 0) {
  const char* const what =
      written_keys > 0 ? " of the keys with acknowledged writes" : " of the acknowledged writes";
  first.name = "lost";
  first.detail["written-keys"] = written_keys;
  return {
      "read-back", Verdict::kInvalid, "lost: " + Grouped(count) + what, {std::move(first)}, count,
      nullptr};
}

std::string WhoEndedWithout(const History& history) {
  return SettledReads(history).any() ? "Every node that still answered" : "Every node";
}

/// Finds registers that have settled on a value which was there before an acknowledged write began.
std::optional<CheckResult> FindUndoneWrites(const History& history) {
  const SettledReads settled(history);
  if (!settled.any()) return std::nullopt;
  const ValueTable& values = history.values();
  const auto ops = history.operations();
  std::unordered_map<ValueId, FinalValue> keys = FinalValues(history);
  std::erase_if(keys, [](const auto& key) { return key.second.value == kNull; });
  uint64_t count = 0;
  Anomaly first;
  for (uint32_t i = 0; i < ops.size(); ++i) {
    const Operation& op = ops[i];
    if (op.key == kNoKey || op.outcome != Outcome::kOk) continue;
    const ValueId key = history.keys()[op.key];
    if (!keys.contains(key)) continue;
    FinalValue& final = keys.at(key);
    const bool swaps =
        op.function == kCas && values.IsList(op.input) && values.Elements(op.input).size() == 2;
    const ValueId stored = swaps ? values.Elements(op.input)[1] : op.input;
    const bool writes = swaps || op.function == kWrite;
    if (writes ? stored == final.value : op.function == kRead && op.output == final.value) {
      final.written = std::min(final.written, op.ret);
    } else if (writes && final.written < op.call && settled.Between(op, ops[final.read]) &&
               TimeBetween(history, i, final.read) >= kLongestLag) {
      if (++count > 1) continue;
      first.operations = {i, final.read};
      first.explanation = "The store lost the write of " + values.ToShortText(stored) + " to key " +
                          values.ToShortText(key) + ".\n" + WhoEndedWithout(history) +
                          " ended with an older value, the last read " +
                          HowLongAfter(history, i, final.read) + " the write was acknowledged.";
    }
  }
  if (count == 0) return std::nullopt;
  return LostResult(std::move(first), count);
}

}  // namespace

std::optional<CheckResult> FindLostKeys(const History& history) {
  std::unordered_map<ValueId, uint32_t> absent = AbsentKeys(history);
  uint64_t count = 0;
  Anomaly first;
  for (uint32_t i = 0; i < history.operations().size() && !absent.empty(); ++i) {
    EachKeyAccess(history, history.operations()[i], [&](ValueId key, bool writes, ValueId) {
      const auto found = writes ? absent.find(key) : absent.end();
      if (found == absent.end()) return;
      const uint32_t read = found->second;
      if (TimeBetween(history, i, read) < kLongestLag) return;
      absent.erase(found);
      if (++count > 1) return;
      first.operations = {i, read};
      first.explanation = "The store lost key " + history.values().ToShortText(key) + ".\n" +
                          WhoEndedWithout(history) + " ended without it, the last read " +
                          HowLongAfter(history, i, read) + " a write to it was acknowledged.";
    });
  }
  if (count == 0) return FindUndoneWrites(history);
  return LostResult(std::move(first), count, CountWrittenKeys(history));
}

std::optional<CheckResult> FindLostLastWrites(const History& history) {
  std::unordered_map<ValueId, FinalValue> keys = FinalValues(history);
  uint64_t count = 0;
  Anomaly first;
  for (uint32_t i = 0; i < history.operations().size() && !keys.empty(); ++i) {
    const Operation& op = history.operations()[i];
    const auto access = [&](ValueId key, bool writes, ValueId value) {
      const auto found = keys.find(key);
      if (found == keys.end()) return;
      FinalValue& final = found->second;
      if (value == final.value && writes) final.written = op.ret;
      if (value == final.value && !writes) final.seen_by = i;
      if (!writes || value == final.value || !IsMissing(history, i, value, final)) return;
      if (TimeBetween(history, i, final.read) < kLongestLag || ++count > 1) return;
      first.operations = {i, final.read};
      first.explanation = "The store lost the write of " + history.values().ToShortText(value) +
                          " to key " + history.values().ToShortText(key) +
                          ".\nEvery node ended in a state without it, the last read " +
                          HowLongAfter(history, i, final.read) + " it was acknowledged.";
    };
    EachKeyAccess(history, op, access);
    if (op.function != kCas || op.outcome != Outcome::kOk || op.key == kNoKey) continue;
    if (!history.values().IsList(op.input)) continue;
    const auto change = history.values().Elements(op.input);
    for (size_t at = 0; at < change.size(); ++at)
      access(history.keys()[op.key], at > 0, change[at]);
  }
  if (count == 0) return std::nullopt;
  return LostResult(std::move(first), count);
}

}  // namespace cleave
