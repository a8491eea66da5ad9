// See mvcc_log.h.
#include "checkers/mvcc/mvcc_log.h"

#include <algorithm>
#include <bit>
#include <numeric>

#include "checkers/mvcc/mvcc_sort.h"
#include "checkers/words.h"
#include "harness/base/format.h"

namespace cleave {
namespace {

constexpr auto kMvccPlace = [](const MvccChange& change) {
  return std::pair(change.entry.mod, change.entry.key);
};

/// The model `etcd` has one name for all that the replay of its requests finds.
const char* NameInEtcdReports(const char* name) {
  const std::string_view text = name;
  if (text == "conflicting-revision") return "read-of-unwritten";
  const bool replayed = text.starts_with("wrong-") || text == "unexplained-change" ||
                        text == "applied-twice" || text == "key-outlived-lease";
  return replayed ? "non-linearizable" : name;
}

}  // namespace

const MvccChange* MvccRevision::ChangeOf(MvccKey key) const {
  const auto found = std::ranges::lower_bound(changes, std::pair(number, key), {}, kMvccPlace);
  return found != changes.end() && found->entry.key == key ? &*found : nullptr;
}

MvccSpans::MvccSpans(std::vector<MvccSpan> spans) {
  std::ranges::sort(spans);
  for (const MvccSpan& span : spans) {
    if (spans_.empty() || span.first - 1 > spans_.back().last) spans_.push_back(span);
    spans_.back().last = std::max(spans_.back().last, span.last);
  }
}

MvccSpan MvccSpans::Last(int64_t revision) const {
  const auto after = std::ranges::upper_bound(spans_, revision, {}, &MvccSpan::first);
  return after == spans_.begin() ? MvccSpan{0, -1} : after[-1];
}

int64_t MvccSpans::LastOutside(int64_t revision) const {
  const MvccSpan span = Last(revision);
  return span.last < revision ? revision : span.first - 1;
}

const char* MergeMvccFields(const MvccEntry& seen, MvccEntry* known) {
  const auto differs = [](auto from, auto* to, decltype(from) unknown) {
    if (*to == unknown) *to = from;
    return from != unknown && from != *to;
  };
  if (known->value == kUnknownValue) known->value = seen.value;
  if (known->version == kLaterVersion && seen.version > 1) known->version = seen.version;
  const bool later = seen.version == kLaterVersion && known->version > 1;
  if (!later && differs(seen.version, &known->version, 0)) return "version";
  if (differs(seen.create, &known->create, 0)) return "create revision";
  return differs(seen.lease, &known->lease, kUnknownLease) ? "lease" : nullptr;
}

MvccLog::MvccLog(const MvccHistory& history, Findings* findings)
    : history_(history),
      findings_(*findings),
      beginning_(history.Beginning()),
      foreign_(history.foreign) {
  FindSeenRevisions();
  BigVector<Observation> observations = Observations();
  JudgeValues(observations);
  // Members that disagree about whether a write happened also disagree about later revisions.
  const int64_t diverged = horizon_;
  changes_.reserve(history.requests.size());
  near_writers_.resize(history.requests.size() + 1);
  for (const MvccRequest& request : history.requests) {
    findings_.Step(16, request.operation);
    if (!request.writes) continue;
    if (request.revision < diverged) TakeWrite(request);
    went_back_ = went_back_ || request.revision >= diverged;
  }
  for (const MvccRequest& request : history.requests) JudgeRead(request);
  JudgeCompactions();
  Learn(observations);
  observations = BigVector<Observation>();
  JudgeFuture();
  Index();
}

template <class Take>
void MvccLog::ForEachEntry(Take take) const {
  for (const MvccRequest& request : history_.requests) {
    for (const MvccStep& step : request.steps()) {
      const int64_t at = step.at == 0 ? request.revision : std::min(step.at, request.revision);
      for (const uint32_t entry : step.entries) take(entry, at, request.operation);
    }
  }
  for (const MvccWatch& watch : history_.watches) {
    if (watch.unread) continue;
    for (const MvccMessage& message : watch.messages) {
      for (const MvccEvent& event : message.events) {
        const int64_t revision = history_.entries[event.entry].mod;
        take(event.entry, revision, message.operation);
        if (event.previous != kNone) take(event.previous, revision - 1, message.operation);
      }
    }
  }
}

BigVector<MvccLog::Observation> MvccLog::Observations() const {
  BigVector<Observation> observations(history_.entries.size());
  ForEachEntry([&](uint32_t i, int64_t at, uint32_t source) {
    Observation& observation = observations[i];
    if (observation.source == kNone)
      observation = {history_.entries[i].mod, history_.entries[i].key, i, source};
    observation.until = std::max(observation.until, at);
  });
  std::erase_if(observations,
                [](const Observation& observation) { return observation.source == kNone; });
  SortByRevision(&observations, [](const Observation& s) { return std::pair(s.mod, s.key); });
  return observations;
}

std::span<const MvccRevision> MvccLog::revisions(int64_t first) const {
  return {std::ranges::lower_bound(revisions_, first, {}, &MvccRevision::number), revisions_.end()};
}

std::span<const MvccChange* const> MvccLog::ChangesOf(MvccKey key, int64_t first) const {
  const std::span all(by_key_.data() + first_of_key_[key], by_key_.data() + first_of_key_[key + 1]);
  const auto revision = [](const MvccChange* change) { return change->entry.mod; };
  return {std::ranges::lower_bound(all, first, {}, revision), all.end()};
}

const MvccChange* MvccLog::ChangeBefore(MvccKey key, int64_t revision) const {
  const size_t before = ChangesOf(key).size() - ChangesOf(key, revision).size();
  return before == 0 ? nullptr : by_key_[first_of_key_[key] + before - 1];
}

void MvccLog::Report(const char* name, const char* kind, int64_t revision,
                     std::initializer_list<uint32_t> operations,
                     const std::function<std::string()>& words) const {
  (std::string_view(name).starts_with("watch-") ? of_watches_ : of_others_) = true;
  const auto is_request = [&](uint32_t i) { return i == kNone || history_.RequestOf(i); };
  if (history_.report && std::ranges::all_of(operations, is_request)) {
    name = NameInEtcdReports(name);
  }
  findings_.Report(name, kNoKey, operations, [&] {
    return Explained{words(), {{"revision", revision}}, kind};
  });
}

const MvccRequest* MvccLog::CompactionOf(int64_t revision, Position position) const {
  for (const MvccRequest& request : history_.requests) {
    if (request.call > position) break;
    if (request.at >= revision && request.outcome != Outcome::kFail) return &request;
  }
  return nullptr;
}

void MvccLog::FindSeenRevisions() {
  BigVector<int64_t> highest(findings_.history().operations().size());  // by operation
  BigVector<uint32_t> by_return(findings_.history().event_count(), kNone);
  const auto add = [&](uint32_t operation, int64_t revision) {
    if (revision == 0) return;
    highest[operation] = std::max(highest[operation], revision);
    by_return[findings_.op(operation).ret] = operation;
  };
  for (const MvccRequest& request : history_.requests) add(request.operation, request.revision);
  for (const MvccWatch& watch : history_.watches) {
    add(watch.operation, watch.opened_at);
    for (const MvccMessage& message : watch.messages) {
      add(message.operation, message.progress);
      for (const MvccEvent& event : message.events) {
        add(message.operation, history_.entries[event.entry].mod);
      }
    }
  }
  for (Position ret = 0; ret < by_return.size(); ++ret) {
    const uint32_t i = by_return[ret];
    if (i != kNone && highest[i] > newest()) seen_revisions_.push_back({ret, i, highest[i]});
  }
}

int64_t MvccLog::NewestAt(Position position) const {
  const SeenRevision* const before = NewestBefore(position);
  return before == nullptr ? 0 : before->revision;
}

uint32_t MvccLog::Witness(int64_t revision) const {
  return std::ranges::lower_bound(seen_revisions_, revision, {}, &SeenRevision::revision)
      ->operation;
}

const MvccLog::SeenRevision* MvccLog::NewestBefore(Position call) const {
  // Most questions come in the order of the calls.
  std::span<const SeenRevision> part = std::span(seen_revisions_).subspan(hint_);
  part = part.first(std::min<size_t>(part.size(), 8));
  if (part.empty() || call <= part.front().ret || call > part.back().ret) part = seen_revisions_;
  const auto after = std::ranges::lower_bound(part, call, {}, &SeenRevision::ret);
  if (after == part.begin()) return nullptr;
  hint_ = static_cast<size_t>(&after[-1] - seen_revisions_.data());
  return &after[-1];
}

const MvccRequest*& MvccLog::Writer(int64_t revision) {
  const bool near = revision >= beginning_ && revision - beginning_ < std::ssize(near_writers_);
  return near ? near_writers_[static_cast<size_t>(revision - beginning_)] : far_writers_[revision];
}

void MvccLog::TakeWrite(const MvccRequest& request) {
  const int64_t number = request.revision;
  const MvccRequest*& writer = Writer(number);
  const SeenRevision* const before = NewestBefore(request.call);
  const auto write = [&] { return Name(request.operation); };
  if (writer != nullptr) {
    const uint32_t other = writer->operation;
    Report("duplicate-revision", "revision went back", number, {other, request.operation}, [&] {
      return Format(
          "The store gave {} to two writes.\n"
          "{} and {} both changed keys, and both got that revision.",
          MvccRevisionWords(number), Name(other), write());
    });
  } else if (before != nullptr && before->revision >= number) {
    Report("revision-regressed", "revision went back", number,
           {before->operation, request.operation}, [&] {
             return Format(
                 "The store went back from {} to {}.\n"
                 "{} returned {}. After that, {} was called and made {}.",
                 MvccRevisionWords(before->revision), number - 1, Name(before->operation),
                 MvccRevisionWords(before->revision), write(), MvccRevisionWords(number));
           });
  } else {
    writer = &request;
    const auto add = [&](const MvccEntry& entry) {
      changes_.push_back({entry, request.operation});
    };
    for (const MvccStep& step : request.steps()) {
      if (step.kind == MvccStep::Kind::kPut) {
        add({.key = step.range.key, .value = step.value, .mod = number, .lease = step.lease});
      }
      if (step.kind != MvccStep::Kind::kDelete) continue;
      if (!step.listed && step.count > 0) add({step.range.key, kNoValue, number});
      for (const uint32_t i : step.entries) add({history_.entries[i].key, kNoValue, number});
    }
    return;
  }
  went_back_ = true;
  horizon_ = std::min(horizon_, number - 1);
}

void MvccLog::JudgeRead(const MvccRequest& request) {
  const uint32_t read = request.operation;
  int64_t named = 0;
  for (const MvccStep& step : request.steps()) named = std::max(named, step.at);
  for (const MvccStep& step : request.otherwise) {
    if (!request.ok()) named = std::max(named, step.at);
  }
  if (request.ok() && named > request.revision - (request.writes ? 1 : 0)) {
    Report("future-read", "", named, {read}, [&] {
      return Format(
          "A read returned the keys of a revision that the store had not reached.\n"
          "{} read {}, and returned {} as the current one.",
          Name(read), MvccRevisionWords(named), MvccRevisionWords(request.revision));
    });
  }
  if (request.writes || request.local) return;
  const SeenRevision* const before = NewestBefore(request.call);
  if (before == nullptr) return;
  const bool denied = request.refusal == MvccRequest::Refusal::kFutureRevision && named > 0 &&
                      named <= before->revision;
  const bool old = request.revision > 0 && request.revision < before->revision;
  if (!denied && !old) return;
  if (went_back_) {
    if (old) horizon_ = std::min(horizon_, request.revision);
    return;
  }
  Report("stale-read", "", request.revision, {before->operation, read}, [&] {
    return Format(
        "A request saw an older revision than one that had been returned before.\n"
        "{} returned {}. After that, {} was called and {}.",
        Name(before->operation), MvccRevisionWords(before->revision), Name(read),
        old ? Format("saw {}", MvccRevisionWords(request.revision))
            : Format("was told that {} is in the future", MvccRevisionWords(named)));
  });
}

void MvccLog::JudgeCompactions() const {
  std::vector<const MvccRequest*> compactions;
  for (const MvccRequest& request : history_.requests) {
    if (request.ok() && request.at > 0) compactions.push_back(&request);
  }
  std::ranges::sort(compactions, {}, &MvccRequest::ret);
  auto next = compactions.begin();
  const MvccRequest* last = nullptr;
  for (const MvccRequest& request : history_.requests) {
    for (; next != compactions.end() && (*next)->ret < request.call; ++next) {
      if (last == nullptr || (*next)->at > last->at) last = *next;
    }
    if (last == nullptr || !request.ok() || request.local || went_back_) continue;
    for (const MvccStep& step : request.steps()) {
      if (step.at == 0 || step.at >= last->at) continue;
      Report("read-of-compacted", "", step.at, {last->operation, request.operation}, [&] {
        return Format(
            "A read returned a revision that had been compacted.\n"
            "{} removed everything before {}. After that, {} read {}.",
            Name(last->operation), MvccRevisionWords(last->at), Name(request.operation),
            MvccRevisionWords(step.at));
      });
    }
  }
}

void MvccLog::JudgeValues(const BigVector<Observation>& observations) {
  struct Put {
    bool possible = false;    // a request that may have happened puts this value
    uint32_t failed = kNone;  // a request that did not
  };
  // Most entries are what the answered write of their revision put. Only the others are hashed.
  using Pair = std::pair<MvccKey, ValueId>;
  BigVector<Pair> answered(std::bit_ceil(history_.requests.size()), Pair(0, kNoValue));
  const auto answered_at = [&](int64_t revision) -> Pair& {
    return answered[static_cast<size_t>(revision) & (answered.size() - 1)];
  };
  for (const MvccRequest& request : history_.requests) {
    for (const MvccStep& step : request.steps()) {
      if (!request.writes || step.kind != MvccStep::Kind::kPut) continue;
      answered_at(request.revision) = {step.range.key, step.value};
    }
  }
  boost::unordered_flat_map<Pair, Put> puts;
  std::vector<const Observation*> others;
  for (const Observation& observation : observations) {
    const MvccEntry& entry = history_.entries[observation.entry];
    if (entry.deleted() || entry.value == kUnknownValue || foreign_.Has(entry.mod)) continue;
    if (answered_at(observation.mod) != Pair(entry.key, entry.value))
      others.push_back(&observation);
  }
  for (const Observation* observation : others)
    puts[{observation->key, history_.entries[observation->entry].value}] = {};
  for (const MvccRequest& request : history_.requests) {
    for (const bool then : {true, false}) {
      const bool possible =
          request.ok() ? then == request.succeeded : request.outcome == Outcome::kInfo;
      for (const MvccStep& step : then ? request.then : request.otherwise) {
        if (step.kind != MvccStep::Kind::kPut) continue;
        if (step.value != kUnknownValue && !puts.contains({step.range.key, step.value})) continue;
        Put& put = puts[{step.range.key, step.value}];
        put.possible = put.possible || possible;
        if (!possible) put.failed = request.operation;
      }
    }
  }
  for (const Observation* const other : others) {
    const Observation& observation = *other;
    const MvccEntry& entry = history_.entries[observation.entry];
    Put& put = puts[{entry.key, entry.value}];
    if (std::exchange(put.possible, true)) continue;  // it is reported once
    if (puts.contains({entry.key, kUnknownValue})) continue;
    horizon_ = std::min(horizon_, entry.mod);
    const auto shows = [&] { return Proof({entry, observation.source}); };
    if (put.failed == kNone) {
      Report("read-of-unwritten", "", entry.mod, {observation.source}, [&] {
        return Format(
            "The store has a value that nobody wrote.\n"
            "{} No request puts that there.",
            shows());
      });
    } else {
      Report("failed-write-visible", "failed write", entry.mod, {put.failed, observation.source},
             [&] {
               return Format(
                   "A write took effect, although the store had answered that it did not.\n"
                   "{} Only {} puts that there, and its answer says that it did not.",
                   shows(), Name(put.failed));
             });
    }
  }
}

void MvccLog::Learn(const BigVector<Observation>& observations) {
  SortByRevision(&changes_, kMvccPlace);
  changes_.erase(std::ranges::unique(changes_, {}, kMvccPlace).begin(), changes_.end());
  const size_t written = changes_.size();  // the changes of gaps follow
  size_t next = 0;
  for (const Observation& observation : observations) {
    findings_.Step(16, observation.source);
    if (observation.until < observation.mod) continue;  // see JudgeFuture
    const MvccChange seen = {history_.entries[observation.entry], observation.source,
                             observation.source, observation.until};
    const auto place = kMvccPlace(seen);
    while (next < written && kMvccPlace(changes_[next]) < place) ++next;
    if (next < written && kMvccPlace(changes_[next]) == place) {
      Merge(seen, nullptr, &changes_[next]);
    } else if (const MvccRequest* const writer = Writer(observation.mod)) {
      Merge(seen, writer, nullptr);
    } else if (changes_.size() > written && kMvccPlace(changes_.back()) == place) {
      Merge(seen, nullptr, &changes_.back());
    } else {
      changes_.push_back(seen);
    }
  }
  std::ranges::inplace_merge(changes_, changes_.begin() + static_cast<ptrdiff_t>(written), {},
                             kMvccPlace);
}

/// `known` is nullptr if the `writer` of the revision left the key alone.
void MvccLog::Merge(const MvccChange& seen, const MvccRequest* writer, MvccChange* known) {
  const MvccEntry& entry = seen.entry;
  const int64_t number = entry.mod;
  if (known == nullptr || !MayBeSameValue(entry.value, known->entry.value)) {
    const uint32_t other = known != nullptr ? known->source : writer->operation;
    if (number < horizon_ && !went_back_) {
      Report("conflicting-revision", "", number, {other, seen.source}, [&] {
        return Format("Two answers disagree about what {} changed.\n{} {}",
                      MvccRevisionWords(number),
                      known != nullptr ? Proof(*known)
                                       : Format("{} made that revision, and left {} alone.",
                                                Name(other), KeyText(entry.key)),
                      Proof(seen));
      });
    }
    horizon_ = std::min(horizon_, number);
    return;
  }
  known->seen_until = std::max(known->seen_until, seen.seen_until);
  if (known->entry.version == 0) known->describer = entry.version == 0 ? kNone : seen.source;
  const char* const field = MergeMvccFields(entry, &known->entry);
  if (field == nullptr || number >= horizon_ || std::exchange(disputed_, number) == number) return;
  Report("wrong-metadata", "", number, {known->source, known->describer, seen.source}, [&] {
    return Format(
        "Answers disagree about the {} of {}.\n"
        "{} Other answers give it {}, but {} gives it {}.",
        field, KeyText(entry.key), Proof(*known), FieldWords(known->entry), Name(seen.source),
        FieldWords(entry));
  });
}

void MvccLog::JudgeFuture() const {
  ForEachEntry([&](uint32_t i, int64_t at, uint32_t source) {
    if (history_.entries[i].mod <= at || at >= horizon_) return;
    Report("future-read", "", at, {source}, [&] {
      return Format("An answer about {} has a later change.\n{}", MvccRevisionWords(at),
                    Proof({history_.entries[i], source}));
    });
  });
}

void MvccLog::Index() {
  std::vector<MvccSpan> foreign = history_.foreign;
  std::erase_if(foreign,
                [&](MvccSpan s) { return s.first == s.last && Writer(s.last) != nullptr; });
  foreign_ = MvccSpans(std::move(foreign));
  revisions_.reserve(changes_.size());
  first_of_key_.resize(history_.keys.size() + 2);
  for (const MvccChange& change : changes_) {
    ++first_of_key_[change.entry.key + 2];
    if (revisions_.empty() || revisions_.back().number != change.entry.mod) {
      revisions_.push_back({change.entry.mod, Writer(change.entry.mod)});
    }
    const size_t size = revisions_.back().changes.size();
    revisions_.back().changes = {&change - size, size + 1};
  }
  near_writers_ = decltype(near_writers_)();
  far_writers_ = decltype(far_writers_)();
  std::partial_sum(first_of_key_.begin(), first_of_key_.end(), first_of_key_.begin());
  by_key_.resize(changes_.size());
  for (const MvccChange& change : changes_)
    by_key_[first_of_key_[change.entry.key + 1]++] = &change;
}

}  // namespace cleave
