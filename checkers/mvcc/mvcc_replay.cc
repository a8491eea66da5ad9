// See mvcc_replay.h.
#include "checkers/mvcc/mvcc_replay.h"

#include <algorithm>

#include "checkers/mvcc/mvcc_gaps.h"
#include "checkers/mvcc/mvcc_sort.h"
#include "checkers/words.h"
#include "harness/base/format.h"

namespace cleave {
namespace {

/// As the seen_until of a deletion: its revision is only that of the read that missed the key.
constexpr int64_t kMvccVanished = -1;

}  // namespace

MvccReplay::MvccReplay(const MvccLog& log, const MvccLeases& leases, MvccKeys* keys)
    : log_(log),
      leases_(leases),
      keys_(*keys),
      entries_(log.history().entries.begin(), log.history().entries.end()),
      object_(std::bind_front(&MvccLog::Report, &log)) {
  looks_.reserve(log.findings().history().operations().size());
  for (const MvccRequest& request : log.history().requests) {
    if (request.revision == 0) continue;
    if (!request.writes) looks_.push_back({request.revision, request.operation, false, &request});
    for (const MvccStep& step : request.steps()) {
      if (step.at == 0 || step.at > request.revision) continue;
      looks_.push_back({.at = step.at, .operation = request.operation, .step = &step});
    }
  }
  for (const MvccWatch& watch : log.history().watches) {
    for (const MvccMessage& message : watch.messages) {
      for (const MvccEvent& event : message.events) {
        if (event.previous == kNone || watch.unread) continue;  // a compaction may have removed it
        const int64_t before = entries_[event.entry].mod - 1;
        looks_.push_back({.at = before, .operation = message.operation, .event = &event});
      }
    }
  }
  SortByRevision(&looks_, [](const Look& look) { return std::pair(look.at, 0); });
}

void MvccReplay::RunWithDoubts() {
  MvccGaps gaps(log_, leases_, &keys_);
  for (const MvccRevision& revision : log_.revisions()) {
    LookBefore(revision.number);
    if (revision.number >= log_.horizon()) return;
    if (revision.writer != nullptr) {
      Execute(revision);
    } else {
      for (const MvccChange& change : gaps.Explain(revision)) Apply(change);
    }
  }
  LookBefore(INT64_MAX);
}

void MvccReplay::OnObjection(Objection object) {
  object_ = std::move(object);
  doubts_ = false;
}

void MvccReplay::LookBefore(int64_t revision) {
  for (; next_ < looks_.size() && looks_[next_].at < std::min(revision, log_.horizon()); ++next_) {
    // The events of many watches are scattered in memory.
    if (next_ + 16 < looks_.size()) {
      __builtin_prefetch(looks_[next_ + 16].event);
      const MvccEvent* const soon = looks_[next_ + 8].event;
      if (soon != nullptr) __builtin_prefetch(&entries_[soon->entry]);
      if (soon != nullptr) __builtin_prefetch(&entries_[soon->previous]);
    }
    Judge(looks_[next_]);
  }
}

void MvccReplay::Rewind(int64_t revision) {
  next_ = static_cast<size_t>(std::ranges::lower_bound(looks_, revision, {}, &Look::at) -
                              looks_.begin());
}

void MvccReplay::Judge(const Look& look) {
  log_.findings().Step(16, look.operation);
  if (look.event != nullptr) {
    const MvccEntry& previous = entries_[look.event->previous];
    if (previous.key != entries_[look.event->entry].key) return WrongRange(look, "of another key");
    SeesEntry(look, previous, "watch-wrong-previous");
  } else if (look.step != nullptr) {
    Sees(look, *look.step);
  } else if (look.request->kind != MvccRequest::Kind::kRevoke) {
    Execute(*look.request, look.at, nullptr);
  } else {
    for (const MvccKey key : keys_.Attached(look.request->lease)) {
      if (!keys_.InDoubt(key, look.at)) Outlives(keys_[key].last, look.at, kNone, look.request);
    }
  }
}

void MvccReplay::Execute(const MvccRequest& request, int64_t before, const MvccRevision* made) {
  const Look look = {.at = before, .operation = request.operation, .writes = made != nullptr};
  const std::optional<bool> holds = keys_.Holds(request.conditions, before);
  if (holds && *holds != request.succeeded) WrongBranch(request, before);
  for (const MvccStep& step : request.steps()) {
    log_.findings().Step(16, request.operation);
    if (step.at == 0) Sees(look, step);
    if (made == nullptr || step.kind == MvccStep::Kind::kGet) continue;
    const auto key = [](const MvccChange& change) { return change.entry.key; };
    for (auto at = std::ranges::lower_bound(made->changes, step.range.key, {}, key);
         at != made->changes.end() && step.range.Has(key(*at)); ++at) {
      if (keys_[key(*at)].last.entry.mod <= before) Apply(*at);
    }
  }
}

void MvccReplay::WrongBranch(const MvccRequest& request, int64_t before) {
  MvccChange last;
  for (const MvccCondition& condition : request.conditions) {
    last = keys_[condition.key].last;
    if (keys_.Holds({&condition, 1}, before) == false) break;
  }
  const char* const name = request.succeeded ? "lost-update" : "wrong-condition";
  object_(name, "", before, {request.operation, last.source}, [&] {
    if (request.conditions.empty()) {
      return Format("A transaction without a condition failed.\n{} says so.",
                    log_.Name(request.operation));
    }
    return Format("{}{} compared {} at {}. {}",
                  request.succeeded ? "A transaction succeeded against its condition.\n"
                                    : "A transaction failed, but its conditions held.\n",
                  log_.Name(request.operation), log_.KeyText(last.entry.key),
                  MvccRevisionWords(before), State(last));
  });
}

std::string MvccReplay::State(const MvccChange& last) const {
  if (last.entry.mod == 0) return "Nothing had written that key.";
  if (last.seen_until != kMvccVanished)
    return Format("{} That was its last known change.", log_.Proof(last));
  return Format("{} shows that it was gone at {}.", Capital(log_.Name(last.source)),
                MvccRevisionWords(last.entry.mod));
}

void MvccReplay::Apply(MvccChange change) {
  MvccEntry& entry = change.entry;
  const MvccChange& last = keys_[entry.key].last;
  const MvccEntry& old = last.entry;
  const bool created = entry.version == 1 || entry.create == entry.mod;
  MvccEntry expected;
  if (entry.deleted()) {
    expected.version = kLaterVersion;  // no deletion creates its key
  } else if (created) {
    if (!old.deleted()) SeesNo({entry.mod - 1, change.source}, entry.key, change.describer);
    expected = {.create = entry.mod, .version = 1};
  } else if (!keys_.InDoubt(entry.key, entry.mod - 1)) {
    expected = {.create = old.create, .version = old.version > 0 ? old.version + 1 : kLaterVersion};
    if (old.deleted()) expected = {.create = entry.mod, .version = 1};
  }
  expected.value = entry.value;
  const MvccEntry shown = entry;
  if (const char* field = MergeMvccFields(expected, &entry)) {
    object_("wrong-metadata", "", entry.mod, {change.source, change.describer, last.source}, [&] {
      expected.lease = shown.lease;
      return Format("{} has a wrong {}.\n{} {} gives it {}, but it should have {}. {}",
                    log_.KeyText(entry.key), field, log_.Proof(change),
                    change.describer == kNone ? "An answer" : Capital(log_.Name(change.describer)),
                    log_.FieldWords(shown), log_.FieldWords(expected), State(last));
    });
  }
  if (!entry.deleted()) Outlives(change, entry.mod, kNone);
  keys_.Set(change);
}

void MvccReplay::Outlives(const MvccChange& change, int64_t at, uint32_t reader,
                          const MvccRequest* revocation) {
  const MvccLease lease = change.entry.lease;
  const MvccLeaseEnd end =
      revocation != nullptr ? MvccLeaseEnd{revocation, at} : leases_.End(lease);
  if (end.revision > at) return;
  if (doubts_ && !outlived_.insert(lease).second) return;
  object_("key-outlived-lease", "", at, {change.source, end.request->operation, reader}, [&] {
    return Format(
        "{} outlived its lease.\n"
        "{} That put has lease {}, which {} {} {}. The key still existed at {}.",
        log_.KeyText(change.entry.key), log_.Proof(change), log_.history().leases[lease],
        log_.Name(end.request->operation), end.request->ok() ? "had ended at" : "did not find by",
        MvccRevisionWords(end.revision), MvccRevisionWords(at));
  });
}

void MvccReplay::WrongRange(const Look& look, const std::string& what) {
  object_("wrong-range", "", look.at, {look.operation}, [&] {
    return Format("An answer does not fit its request.\n{} returned entries {}.",
                  log_.Name(look.operation), what);
  });
}

bool MvccReplay::SeesEntry(const Look& look, const MvccEntry& entry, const char* anomaly) {
  MvccKeys::Key& key = keys_[entry.key];
  const MvccChange& last = key.last;
  if (entry.mod >= log_.horizon()) return false;
  if (!last.entry.deleted() && last.entry.mod == entry.mod) {
    key.known_until = std::max(key.known_until, look.at);
    if (last.entry.lease != 0) Outlives(last, look.at, look.operation);
    return true;
  }
  // The log has reported an entry from the future, unless the request itself makes it later.
  if (entry.mod > look.at + (look.writes ? 1 : 0)) return false;
  object_(anomaly, "", look.at, {look.operation, last.source}, [&] {
    return Format("An answer shows {} as it was not at {}.\n{} shows it as {} left it. {}",
                  log_.KeyText(entry.key), MvccRevisionWords(look.at), log_.Name(look.operation),
                  log_.Words(entry), State(last));
  });
  return false;
}

void MvccReplay::SeesNo(const Look& look, MvccKey key, uint32_t describer) {
  const MvccChange last = keys_[key].last;
  const uint32_t reader = describer == kNone ? look.operation : describer;
  if (!keys_.MayBeDeleted(key, look.at, true)) {
    const bool unseen = keys_.MayBeDeleted(key, look.at, false);
    const MvccWatch* const watch = unseen ? keys_.WatchOfGap(look.at) : nullptr;
    const auto gone = [&] {
      return Format("{} {} shows that the key was gone at {}. ", log_.Proof(last),
                    Capital(log_.Name(reader)), MvccRevisionWords(look.at));
    };
    if (watch == nullptr) {
      object_("lost-write", "", look.at, {last.source, reader}, [&] {
        return Format(
            "{} is gone, although nothing deleted it.\n"
            "{}No revision in between {}deleted it.",
            log_.KeyText(key), gone(), doubts_ ? "can have " : "");
      });
    } else {
      object_("watch-missed-delete", "missed delete", look.at,
              {last.source, reader, watch->operation}, [&] {
                return Format(
                    "Watches left out the deletion of {}.\n"
                    "{}Watches passed all revisions that can have deleted it, such as {}, without "
                    "that event.",
                    log_.KeyText(key), gone(), log_.Name(watch->operation));
              });
    }
  }
  keys_.Set({.entry = {key, kNoValue, look.at}, .source = reader, .seen_until = kMvccVanished});
}

void MvccReplay::Sees(const Look& look, const MvccStep& step) {
  if (!step.listed) {
    if (step.count >= 0) SeesCount(look, step);
    return;
  }
  const auto key_of = [&](uint32_t i) { return entries_[i].key; };
  int64_t right = 0;
  for (size_t i = 0; i < step.entries.size(); ++i) {
    const MvccEntry& entry = entries_[step.entries[i]];
    if (!step.range.Has(entry.key)) return WrongRange(look, "outside of its range");
    if (i > 0 && key_of(step.entries[i - 1]) >= entry.key) return WrongRange(look, "out of order");
    if (step.keys_only && entry.value != kUnknownValue) return WrongRange(look, "with values");
    right += SeesEntry(look, entry, "stale-read") ? 1 : 0;
  }
  const int64_t size = std::ssize(step.entries);
  if (step.limit > 0 && size > step.limit) return WrongRange(look, "beyond its limit");
  const MvccRange shown = log_.history().Shown(step);
  if (keys_.Count(shown) != right) {
    for (const MvccKey key : keys_.Live(shown)) {
      if (!std::ranges::binary_search(step.entries, key, {}, key_of)) SeesNo(look, key);
    }
  }
  if (!step.cut()) keys_.Settle(step.range, look.at);
  if (step.count < 0) return;
  if (step.count < size || (!step.cut() && step.count != size)) {
    return WrongRange(look, Format("that contradict its count of {}", step.count));
  }
  if (step.cut() && !keys_.AnyInDoubt(look.at)) SeesCount(look, step);
}

void MvccReplay::SeesCount(const Look& look, const MvccStep& step) {
  const int64_t live = keys_.Count(step.range);
  if (step.count == live) return;
  if (step.range.single && step.count == 0) return SeesNo(look, step.range.key);
  if (step.range.single ? step.count == 1 && keys_.InDoubt(step.range.key, look.at)
                        : keys_.AnyInDoubt(look.at)) {
    return;
  }
  object_("wrong-range", "", look.at, {look.operation}, [&] {
    return Format(
        "An answer has a wrong count.\n"
        "{} counted {} at {}, where the changes until then leave {}.",
        log_.Name(look.operation), NumberOf("key", static_cast<uint64_t>(step.count)),
        MvccRevisionWords(look.at), live);
  });
}

}  // namespace cleave
