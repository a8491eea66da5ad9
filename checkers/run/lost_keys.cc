// Finds the writes that are gone at the end of a run. A level that allows stale reads accepts an
// old value, but no store may forget what it has acknowledged.
#include <algorithm>

#include "checkers/final_reads.h"
#include "checkers/history_end.h"
#include "checkers/run/final_table.h"
#include "checkers/words.h"
#include "harness/base/format.h"
#include "harness/history/settled_reads.h"

namespace cleave {

/// `counts` gets the value on which the replicas agree, a missed change, and whether that is the
/// key's first one. The checkers of sets, counters and banks report their own losses.
template <class Counts>
std::vector<MissingWrite> FinalTable::MissingEverywhere(LaterWrites later,
                                                        const Counts& counts) const {
  std::vector<MissingWrite> missing;
  for (const auto& entry : keys_) {
    const FinalKey& key = entry.second;
    const ReplicaEnd& last = key.ends.front();
    const auto differs = [token = TokenOf(last.value)](const ReplicaEnd& end) {
      return end.last_asked && TokenOf(end.value) != token;
    };
    if (std::ranges::any_of(key.ends, differs)) continue;
    const size_t before = missing.size();
    for (const KeyChange& change : Missed(key, last, later)) {
      const Operation& op = history_.operations()[change.operation];
      if (op.function == kAdd || (change.use != KeyUse::kAdd && change.use != KeyUse::kReplace))
        continue;
      if (TimeBetween(history_, change.operation, last.read) < rules_.until_lost) continue;
      if (!counts(last, change, missing.size() == before)) continue;
      MissingWrite& write =
          missing.emplace_back(MissingWrite{change.operation, last.read, entry.first});
      EachAccess(rules_.form, history_, op, [&](const KeyAccess<HistoryView>& access) {
        if (access.key == entry.first && TokenOf(access.value) == change.value)
          write.value = access.value.id();
      });
    }
  }
  std::ranges::stable_sort(missing, {}, &MissingWrite::write);
  return missing;
}

std::optional<CheckResult> FinalTable::LostKeys() const {
  const auto ops = history_.operations();
  const HistoryEnd end(history_, {});
  const auto absent = [&](const ReplicaEnd& last, const KeyChange&, bool first) {
    return first && TokenOf(last.value) == kNullToken && !end.CaughtUp(ops[last.read].key);
  };
  const auto keys =
      MissingEverywhere(rules_.converges ? LaterWrites::kThatSawIt : LaterWrites::kByTime, absent);
  if (!keys.empty()) return ClaimOfLoss(history_, replicas_, rules_.form, keys, LossForm::kAbsent);
  if (rules_.later != LaterWrites::kByTime) return std::nullopt;
  const SettledReads settled(history_);
  const auto undone = [&](const ReplicaEnd& last, const KeyChange& change, bool) {
    const Operation& write = ops[change.operation];
    return change.use == KeyUse::kReplace && write.function != kTxn && !last.value.null() &&
           change.value != kNullToken && settled.Between(write, ops[last.read]);
  };
  return ClaimOfLoss(history_, replicas_, rules_.form, MissingEverywhere(rules_.later, undone),
                     LossForm::kOlderValue);
}

std::optional<CheckResult> FinalTable::LostLastWrites() const {
  const auto present = [](const ReplicaEnd& last, const KeyChange&, bool) {
    return TokenOf(last.value) != kNullToken;
  };
  return ClaimOfLoss(history_, replicas_, rules_.form, MissingEverywhere(rules_.later, present),
                     LossForm::kStateWithout);
}

std::optional<Anomaly> FinalTable::ReplacedValue(ValueId initial) const {
  const auto ops = history_.operations();
  for (const auto& entry : keys_) {
    const FinalKey& key = entry.second;
    const auto missed = [&](const ReplicaEnd& end) {
      KeyReading reading(end.value, ops[end.read].call);
      if (end.value.id() == initial) reading.value = kNullToken;
      return key.must.MissedBy(reading, LaterWrites::kInSession);
    };
    const auto keeps = [&](const ReplicaEnd& end) { return end.last_asked && missed(end).empty(); };
    const uint32_t read = key.ends.front().read;
    // LostKeys and LostLastWrites report the losses of transactions.
    if (ops[read].function != kRead || std::ranges::any_of(key.ends, keeps)) continue;
    const uint32_t write = missed(key.ends.front()).front().operation;
    const Operation &lost = ops[write], &seen = ops[read];
    const std::string explanation = Format(
        "The store lost {}{}, which it had acknowledged{}. Once it had recovered, the last reads "
        "of the key showed an older value, e.g. {}{}{}.",
        ProcessOf(history_, lost), history_.Describe(write), AtEvent(lost.ret),
        ProcessOf(history_, seen), history_.Describe(read), AtEvent(seen.ret));
    return Anomaly{"lost-write", explanation, {write, read}, lost.key, {}};
  }
  return std::nullopt;
}

}  // namespace cleave
