// See mvcc_keys.h.
#include "checkers/mvcc/mvcc_keys.h"

#include <algorithm>
#include <bit>
#include <map>

namespace cleave {

MvccKeys::MvccKeys(const MvccLog& log, const MvccLeases& leases,
                   const std::vector<MvccCoverage>& watched)
    : log_(log),
      leases_(leases),
      keys_(log.history().keys.size()),
      live_(keys_.size() + 1),
      attached_(log.history().leases.size()),
      hidden_changes_(!log.history().foreign.empty()) {
  for (MvccKey key = 0; key < keys_.size(); ++key) keys_[key].last.entry.key = key;
  std::vector<MvccSpan> spans;
  for (const MvccRevision& revision : log.revisions()) {
    if (revision.writer != nullptr) {
      if (spans.empty() || spans.back().last < revision.number - 1) {
        spans.push_back({revision.number});
      }
      spans.back().last = revision.number;
    }
    for (const MvccChange& change : revision.changes) {
      named_ = {std::min(named_.key, change.entry.key), std::max(named_.end, change.entry.key + 1)};
      hidden_changes_ = hidden_changes_ || (!change.entry.deleted() && change.entry.lease != 0);
    }
  }
  TakeRequests();
  answered_ = MvccSpans(spans);
  for (const MvccCoverage& coverage : watched) {
    if (!HasAllKeys(coverage.watch->range)) continue;
    watched_.push_back(coverage);
    spans.push_back({coverage.first, coverage.last});
  }
  closed_ = MvccSpans(std::move(spans));
}

void MvccKeys::TakeRequests() {
  const auto name = [&](MvccKey key) {
    named_ = {std::min(named_.key, key), std::max(named_.end, key + 1)};
  };
  // Requests that are not listed may write any key.
  const bool foreign = !log_.history().foreign.empty();
  std::map<std::pair<MvccKey, MvccKey>, Position> deletes;  // by range
  for (const MvccRequest& request : log_.history().requests) {
    for (const MvccCondition& condition : request.conditions) name(condition.key);
    for (const auto branch : {request.then, request.otherwise}) {
      for (const MvccStep& step : branch) {
        if (foreign && step.range.single) name(step.range.key);
        if (request.outcome != Outcome::kInfo || step.kind == MvccStep::Kind::kGet) continue;
        hidden_changes_ = true;
        // The end of a lease deletes what a put has attached to it.
        if (step.kind == MvccStep::Kind::kDelete || step.lease != 0) {
          deletes.emplace(std::pair(step.range.key, step.range.end), request.call);
        }
        if (step.kind != MvccStep::Kind::kPut) continue;
        name(step.range.key);
        Key& key = keys_[step.range.key];
        key.first_write = std::min(key.first_write, request.call);
      }
    }
  }
  for (const auto& [range, call] : deletes) {
    log_.findings().Step(range.second - range.first, 0);
    for (MvccKey key = range.first; key < range.second; ++key) {
      keys_[key].first_delete = std::min(keys_[key].first_delete, call);
    }
  }
}

int64_t MvccKeys::LiveBefore(MvccKey end) const {
  int64_t count = 0;
  for (; end > 0; end &= end - 1) count += live_[end];
  return count;
}

int64_t MvccKeys::Count(const MvccRange& range) const {
  if (range.single) return keys_[range.key].last.entry.deleted() ? 0 : 1;
  return LiveBefore(range.end) - LiveBefore(range.key);
}

std::vector<MvccKey> MvccKeys::Live(const MvccRange& range) const {
  std::vector<MvccKey> found(static_cast<size_t>(Count(range)), range.key);
  if (range.single) return found;
  int64_t rank = LiveBefore(range.key);
  for (MvccKey& key : found) {
    key = 0;
    int64_t before = rank++;
    for (MvccKey step = std::bit_floor(static_cast<MvccKey>(keys_.size())); step > 0; step /= 2) {
      if (key + step < live_.size() && live_[key + step] <= before) before -= live_[key += step];
    }
  }
  return found;
}

const std::set<MvccKey>& MvccKeys::Attached(MvccLease lease) const {
  return attached_[lease == kUnknownLease ? 0 : lease];
}

void MvccKeys::Replace(const MvccChange& change) {
  const MvccEntry& entry = change.entry;
  Key& key = keys_[entry.key];
  const MvccEntry& old = key.last.entry;
  if (old.lease != 0 && old.lease != kUnknownLease) {
    attached_[old.lease].erase(entry.key);
    if (attached_[old.lease].empty()) held_.erase(old.lease);
  }
  if (entry.lease != 0 && entry.lease != kUnknownLease) {
    attached_[entry.lease].insert(entry.key);
    held_.insert(entry.lease);
  }
  if (entry.deleted() != old.deleted()) {
    for (size_t i = entry.key + 1; i < live_.size(); i += i & -i) {
      live_[i] += entry.deleted() ? -1 : 1;
    }
  }
  key.last = change;
  key.known_until = entry.mod;
}

void MvccKeys::Set(const MvccChange& change) {
  if (exact_) replaced_.push_back(keys_[change.entry.key].last);
  Replace(change);
}

void MvccKeys::Settle(const MvccRange& range, int64_t revision) {
  if (HasAllKeys(range)) settled_ = std::max(settled_, revision);
  if (range.single) keys_[range.key].known_until = revision;
}

void MvccKeys::BeginExactly() {
  for (MvccKey key = 0; key < keys_.size(); ++key) Replace({{key}});
  replaced_.clear();
  replaced_.reserve(log_.revisions().size());
  exact_ = true;
}

void MvccKeys::Undo(size_t changes) {
  for (; replaced_.size() > changes; replaced_.pop_back()) Replace(replaced_.back());
}

int64_t MvccKeys::LastForeign(int64_t revision) const {
  const MvccSpan span = log_.foreign().Last(revision);
  return span.last < 0 ? 0 : answered_.LastOutside(std::min(span.last, revision));
}

bool MvccKeys::MayBeDeleted(MvccKey name, int64_t revision, bool trust_watches) const {
  if (exact_) return false;
  const int64_t known = KnownUntil(name);
  if (LastForeign(revision) > known) return true;
  const Key& key = keys_[name];
  const int64_t gap = (trust_watches ? closed_ : answered_).LastOutside(revision);
  if (gap <= known || key.last.entry.deleted()) return false;
  return (key.first_delete != kNever && key.first_delete < log_.Seen(gap)) ||
         leases_.MayEnd(key.last.entry.lease, known + 1, gap);
}

bool MvccKeys::MayBePut(MvccKey key, int64_t revision) const {
  if (exact_) return false;
  if (LastForeign(revision) > KnownUntil(key)) return true;
  if (keys_[key].first_write == kNever) return false;
  const int64_t gap = closed_.LastOutside(revision);
  return gap > KnownUntil(key) && keys_[key].first_write < log_.Seen(gap);
}

bool MvccKeys::InDoubt(MvccKey key, int64_t revision) const {
  return hidden_changes_ && (MayBePut(key, revision) || MayBeDeleted(key, revision, true));
}

bool MvccKeys::AnyInDoubt(int64_t revision) const {
  if (exact_ || !hidden_changes_) return false;
  return LastForeign(revision) > 1 || closed_.LastOutside(revision) > settled_;
}

const MvccWatch* MvccKeys::WatchOfGap(int64_t revision) const {
  const int64_t gap = answered_.LastOutside(revision);
  for (const MvccCoverage& coverage : watched_) {
    if (coverage.first <= gap && gap <= coverage.last) return coverage.watch;
  }
  return nullptr;
}

std::optional<bool> MvccKeys::Holds(std::span<const MvccCondition> conditions,
                                    int64_t revision) const {
  using Field = MvccCondition::Field;
  bool sure = true;
  for (const MvccCondition& condition : conditions) {
    const MvccEntry& entry = keys_[condition.key].last.entry;
    const int64_t fields[] = {entry.mod, entry.create, entry.version, entry.value};
    int64_t field = fields[static_cast<size_t>(condition.field)];
    // No gap brings an old revision of a key back.
    if (condition.field == Field::kMod && condition.number > 0 && condition.number < field) {
      return false;
    }
    const bool unknown = !entry.deleted() && condition.field != Field::kValue && field <= 0;
    if (entry.deleted() && condition.field != Field::kValue) field = 0;
    if (InDoubt(condition.key, revision) || (unknown && condition.number != 0)) {
      sure = false;
    } else if (unknown || field != condition.number) {
      return false;
    }
  }
  return sure ? std::optional(true) : std::nullopt;
}

}  // namespace cleave
