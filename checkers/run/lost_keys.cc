// Finds keys that are gone at the end of a run. A level that allows stale reads accepts an absent
// key, but no store may forget what it has acknowledged.
#include <algorithm>
#include <unordered_map>

#include "checkers/final_reads.h"
#include "checkers/history_end.h"
#include "checkers/no_index.h"
#include "checkers/run/creates.h"
#include "checkers/run/key_accesses.h"
#include "checkers/run/loss_claim.h"
#include "checkers/run/run_checkers.h"
#include "harness/history/convergence.h"
#include "harness/history/settled_reads.h"

namespace cleave {
namespace {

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
      if (!ShowsNoValue(values, value)) keys[key] = kPresent;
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

/// Finds registers that have settled on a value which was there before an acknowledged write began.
std::optional<CheckResult> FindUndoneWrites(const History& history, const FinalReplicas& replicas) {
  const SettledReads settled(history);
  if (!settled.any()) return std::nullopt;
  const ValueTable& values = history.values();
  const auto ops = history.operations();
  std::unordered_map<ValueId, FinalValue> keys = FinalValues(history);
  std::erase_if(keys, [](const auto& key) { return key.second.value == kNull; });
  std::vector<MissingWrite> missing;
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
      missing.push_back({i, final.read, key, stored});
    }
  }
  return ClaimOfLoss(history, replicas, missing, LossForm::kOlderValue);
}

}  // namespace

std::optional<CheckResult> FindLostKeys(const History& history, const FinalReplicas& replicas) {
  std::unordered_map<ValueId, uint32_t> absent = AbsentKeys(history);
  std::vector<MissingWrite> missing;
  for (uint32_t i = 0; i < history.operations().size() && !absent.empty(); ++i) {
    const Operation& op = history.operations()[i];
    const auto access = [&](ValueId key, bool writes, ValueId) {
      const auto found = writes ? absent.find(key) : absent.end();
      if (found == absent.end()) return;
      const uint32_t read = found->second;
      if (TimeBetween(history, i, read) < kLongestLag) return;
      absent.erase(found);
      missing.push_back({i, read, key, kNoValue});
    };
    EachKeyAccess(history, op, access);
    if (op.outcome == Outcome::kOk && op.key != kNoKey && IsCasFromNull(history, op))
      access(history.keys()[op.key], true, kNoValue);
  }
  if (missing.empty()) return FindUndoneWrites(history, replicas);
  return ClaimOfLoss(history, replicas, missing, LossForm::kAbsent);
}

std::optional<CheckResult> FindLostLastWrites(const History& history,
                                              const FinalReplicas& replicas) {
  std::unordered_map<ValueId, FinalValue> keys = FinalValues(history);
  std::vector<MissingWrite> missing;
  for (uint32_t i = 0; i < history.operations().size() && !keys.empty(); ++i) {
    const Operation& op = history.operations()[i];
    const auto access = [&](ValueId key, bool writes, ValueId value) {
      const auto found = keys.find(key);
      if (found == keys.end()) return;
      FinalValue& final = found->second;
      if (value == final.value && writes) final.written = op.ret;
      if (value == final.value && !writes) final.seen_by = i;
      if (!writes || value == final.value || !IsMissing(history, i, value, final)) return;
      if (TimeBetween(history, i, final.read) < kLongestLag) return;
      missing.push_back({i, final.read, key, value});
    };
    EachKeyAccess(history, op, access);
    if (op.function != kCas || op.outcome != Outcome::kOk || op.key == kNoKey) continue;
    if (!history.values().IsList(op.input)) continue;
    const auto change = history.values().Elements(op.input);
    for (size_t at = 0; at < change.size(); ++at)
      access(history.keys()[op.key], at > 0, change[at]);
  }
  return ClaimOfLoss(history, replicas, missing, LossForm::kStateWithout);
}

}  // namespace cleave
