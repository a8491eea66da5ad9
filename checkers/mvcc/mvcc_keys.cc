// See mvcc_keys.h.
#include "checkers/mvcc/mvcc_keys.h"

#include <algorithm>

namespace cleave {

MvccKeys::MvccKeys(const MvccLog& log, const MvccLeases& leases,
                   const std::vector<MvccCoverage>& watched)
    : log_(log), leases_(leases), hidden_changes_(log.history().incomplete) {
  std::vector<std::pair<int64_t, int64_t>> spans;
  for (const auto& [number, revision] : log.revisions()) {
    if (revision.writer != nullptr) spans.emplace_back(number, number);
    for (const auto& change : revision.changes) {
      keys_[change.first];
      hidden_changes_ = hidden_changes_ || change.second.entry.lease > 0;
    }
  }
  TakeUnanswered();
  answered_ = Joined(spans);
  for (const MvccCoverage& coverage : watched) {
    if (!HasAllKeys(coverage.watch->range)) continue;
    watched_.push_back(coverage);
    spans.emplace_back(coverage.first, coverage.last);
  }
  closed_ = Joined(std::move(spans));
}

void MvccKeys::TakeUnanswered() {
  std::map<std::pair<std::string_view, std::string_view>, Position> deletes;  // of ranges
  for (const MvccRequest& request : log_.history().requests) {
    for (const MvccCondition& condition : request.conditions) keys_[condition.key];
    if (request.outcome != Outcome::kInfo) continue;
    for (const auto* branch : {&request.then, &request.otherwise}) {
      for (const MvccStep& step : *branch) {
        if (step.kind == MvccStep::Kind::kGet) continue;
        hidden_changes_ = true;
        // The end of a lease deletes what a put has attached to it.
        if (step.kind == MvccStep::Kind::kDelete || step.lease != 0) {
          deletes.emplace(std::pair(step.range.key, step.range.end), request.call);
        }
        if (step.kind != MvccStep::Kind::kPut) continue;
        Key& key = keys_[step.range.key];
        key.first_write = std::min(key.first_write, request.call);
      }
    }
  }
  for (const auto& [ends, call] : deletes) {
    const MvccRange range = {ends.first, ends.second};
    for (auto at = keys_.lower_bound(range.key); at != keys_.end() && range.Has(at->first); ++at) {
      at->second.first_delete = std::min(at->second.first_delete, call);
    }
  }
}

MvccKeys::Spans MvccKeys::Joined(std::vector<std::pair<int64_t, int64_t>> spans) {
  std::ranges::sort(spans);
  Spans joined;
  for (const auto& [first, last] : spans) {
    if (joined.empty() || first - 1 > joined.rbegin()->second) joined.emplace(first, last);
    joined.rbegin()->second = std::max(joined.rbegin()->second, last);
  }
  return joined;
}

int64_t MvccKeys::LastOutside(const Spans& spans, int64_t revision) {
  auto span = spans.upper_bound(revision);
  if (span == spans.begin() || (--span)->second < revision) return revision;
  return span->first - 1;
}

bool MvccKeys::HasAllKeys(const MvccRange& range) const {
  // Requests that are not listed may write keys that nothing names.
  if (log_.history().incomplete) return false;
  return keys_.empty() || (range.Has(keys_.begin()->first) && range.Has(keys_.rbegin()->first));
}

std::vector<std::string_view> MvccKeys::Live(const MvccRange& range) const {
  std::vector<std::string_view> found;
  auto key = live_.lower_bound(range.key);
  for (; key != live_.end() && range.Has(*key); ++key) found.push_back(*key);
  return found;
}

void MvccKeys::Set(const MvccChange& change) {
  const MvccEntry& entry = change.entry;
  Key& key = keys_[entry.key];
  if (key.last.entry.lease > 0) attached_[key.last.entry.lease].erase(entry.key);
  if (entry.lease > 0) attached_[entry.lease].insert(entry.key);
  if (entry.deleted()) {
    live_.erase(entry.key);
  } else {
    live_.insert(entry.key);
  }
  key.last = change;
  key.known_until = entry.mod;
}

void MvccKeys::Settle(const MvccRange& range, int64_t revision) {
  if (HasAllKeys(range)) settled_ = std::max(settled_, revision);
  if (range.end.empty()) keys_[range.key].known_until = revision;
}

bool MvccKeys::MayBeDeleted(const Key& key, int64_t revision, bool trust_watches) const {
  const int64_t gap = LastOutside(trust_watches ? closed_ : answered_, revision);
  const int64_t known = std::max(key.known_until, settled_);
  if (gap <= known) return false;
  if (log_.history().incomplete) return true;
  if (key.last.entry.deleted()) return false;
  return key.first_delete < Seen(gap) || leases_.MayEnd(key.last.entry.lease, known + 1, gap);
}

bool MvccKeys::InDoubt(const Key& key, int64_t revision) const {
  const int64_t gap = LastOutside(closed_, revision);
  if (gap <= std::max(key.known_until, settled_)) return false;
  return key.first_write < Seen(gap) || MayBeDeleted(key, revision, true);
}

bool MvccKeys::AnyInDoubt(int64_t revision) const {
  return hidden_changes_ && LastOutside(closed_, revision) > settled_;
}

const MvccWatch* MvccKeys::WatchOfGap(int64_t revision) const {
  const int64_t gap = LastOutside(answered_, revision);
  for (const MvccCoverage& coverage : watched_) {
    if (coverage.first <= gap && gap <= coverage.last) return coverage.watch;
  }
  return nullptr;
}

std::optional<bool> MvccKeys::Holds(const std::vector<MvccCondition>& conditions,
                                    int64_t revision) {
  using Field = MvccCondition::Field;
  bool sure = true;
  for (const MvccCondition& condition : conditions) {
    const Key& key = keys_[condition.key];
    const MvccEntry& entry = key.last.entry;
    const int64_t fields[] = {entry.mod, entry.create, entry.version, entry.value};
    int64_t field = fields[static_cast<size_t>(condition.field)];
    // No gap brings an old revision of a key back.
    if (condition.field == Field::kMod && condition.number > 0 && condition.number < field) {
      return false;
    }
    const bool unknown = !entry.deleted() && condition.field != Field::kValue && field == 0;
    if (entry.deleted() && condition.field != Field::kValue) field = 0;
    if (InDoubt(key, revision) || (unknown && condition.number != 0)) {
      sure = false;
    } else if (unknown || field != condition.number) {
      return false;
    }
  }
  return sure ? std::optional(true) : std::nullopt;
}

}  // namespace cleave
