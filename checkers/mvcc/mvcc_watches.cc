// See mvcc_watches.h.
#include "checkers/mvcc/mvcc_watches.h"

#include <algorithm>
#include <set>

#include "checkers/words.h"
#include "harness/base/format.h"
#include "harness/history/verdict_words.h"

namespace cleave {
namespace {

class MvccWatchJudge {
 public:
  MvccWatchJudge(const MvccLog& log, const MvccWatch& watch)
      : log_(log), watch_(watch), first_(watch.from) {
    if (first_ == 0 && watch.opened_at > 0) first_ = watch.opened_at + 1;
  }

  /// Returns no watch if it has an anomaly.
  MvccCoverage Run() {
    passed_.reserve(watch_.messages.size());
    delivered_.reserve(watch_.messages.size());
    for (const MvccMessage& message : watch_.messages) {
      log_.findings().Step(16 * message.events.size() + 1, message.operation);
      for (const MvccEvent& event : message.events) {
        Take(log_.history().entries[event.entry], message);
      }
      if (message.progress > 0) TakeProgress(message);
    }
    if (passed_.empty() || watch_.unread) return {};
    FindMissed();
    return {reported_.empty() ? &watch_ : nullptr, first_, passed_.back().first};
  }

 private:
  /// A watch that goes wrong once usually does so many times, so each anomaly counts once.
  void Report(const char* name, const char* kind, int64_t revision, uint32_t one, uint32_t other,
              const std::string& what, const std::function<std::string()>& why) {
    if (!reported_.insert(name).second) return;
    log_.Report(name, kind, revision, {watch_.operation, one, other}, [&] {
      const MvccRange& range = watch_.range;
      return Format("A watch{} {}.\n{} asked for the changes of {}{}{}. {}",
                    OnNode(log_.findings().history(), watch_.operation), what,
                    log_.Name(watch_.operation), log_.KeyText(range.key),
                    range.single ? "" : Format(" up to {}", log_.KeyText(range.end)),
                    watch_.from == 0 ? "" : Format(" from {} on", MvccRevisionWords(watch_.from)),
                    Capital(why()));
    });
  }

  void Pass(int64_t revision, const MvccMessage& message) {
    if (revision > (passed_.empty() ? 0 : passed_.back().first)) {
      passed_.emplace_back(revision, &message);
    }
  }

  /// A client that resumes from a notification that went back gets events twice.
  void TakeProgress(const MvccMessage& message) {
    if (first_ == 0) first_ = message.progress + 1;
    if (!passed_.empty() && message.progress < passed_.back().first && !jumped_) {
      const MvccMessage& before = *passed_.back().second;
      Report("watch-progress-regressed", "progress went back", message.progress, before.operation,
             message.operation, "announced less progress than it had made", [&] {
               return Format("{} {} {}. After that, {} announced {}.", log_.Name(before.operation),
                             before.events.empty() ? "announced" : "delivered",
                             MvccRevisionWords(passed_.back().first), log_.Name(message.operation),
                             MvccRevisionWords(message.progress));
             });
    }
    if (promise_ == nullptr || message.progress > promise_->progress) promise_ = &message;
    Pass(message.progress, message);
  }

  void Take(const MvccEntry& event, const MvccMessage& message) {
    const uint32_t poll = message.operation;
    const auto delivered = [&] {
      return Format("{} delivered {}", log_.Name(poll), log_.Words(event));
    };
    const auto report = [&](const char* name, const char* kind, uint32_t earlier,
                            const std::string& what, const std::string& before) {
      Report(name, kind, event.mod, poll, earlier, what, [&] {
        if (earlier == kNone) return delivered() + ".";
        return Format("{} {}. After that, {}.", log_.Name(earlier), before, delivered());
      });
    };
    // A watch that names no revision may begin before the one in its answer, as in etcd 3.5.30.
    if (watch_.from == 0 && delivered_.empty() && (first_ == 0 || event.mod < first_)) {
      first_ = event.mod;
    }
    const auto [known, fresh] = delivered_.emplace(std::pair(event.mod, event.key), poll);
    // A watch that has jumped back goes on with more events that are out of place.
    if (jumped_) return;
    jumped_ = true;
    if (!fresh) {
      report("watch-repeated-event", "repeated event", known->second, "delivered an event twice",
             Format("delivered the event of {}", MvccRevisionWords(event.mod)));
    } else if (event.mod < watch_.from) {
      report("watch-event-before-start", "event before start", kNone,
             "delivered an event from before its start", "");
    } else if (event.mod < last_) {
      report("watch-out-of-order", "events out of order", last_message_->operation,
             "delivered events out of order", Format("delivered {}", MvccRevisionWords(last_)));
    } else {
      jumped_ = false;
      if (!watch_.range.Has(event.key)) {
        report("watch-wrong-key", "", kNone, "delivered an event of another key", "");
      } else if (promise_ != nullptr && event.mod <= promise_->progress) {
        report("watch-early-progress", "early progress", promise_->operation,
               "announced progress before it had delivered the events",
               Format("announced that all events up to {} had been delivered",
                      MvccRevisionWords(promise_->progress)));
      } else if (event.mod == last_ && last_message_ != &message && !watch_.unread) {
        report("watch-split-revision", "split revision", last_message_->operation,
               "split one revision into two messages",
               Format("delivered a part of {}", MvccRevisionWords(last_)));
      }
      last_ = event.mod;
      last_message_ = &message;
      Pass(event.mod, message);
    }
  }

  void FindMissed() {
    const MvccRange& range = watch_.range;
    const int64_t last = std::min(passed_.back().first, log_.horizon() - 1);
    const MvccChange* missed = nullptr;  // the first
    const auto look = [&](const MvccChange& change) {
      log_.findings().Step(4, watch_.operation);
      const MvccEntry& entry = change.entry;
      if (entry.mod > last || (missed != nullptr && entry.mod >= missed->entry.mod)) return false;
      if (range.Has(entry.key) && !delivered_.contains({entry.mod, entry.key})) missed = &change;
      return true;
    };
    if (range.end - range.key < last - first_) {
      for (MvccKey key = range.key; key < range.end; ++key) {
        log_.findings().Step(4, watch_.operation);
        for (const MvccChange* change : log_.ChangesOf(key, first_)) {
          if (!look(*change)) break;
        }
      }
    } else {
      for (const MvccRevision& revision : log_.revisions(first_)) {
        if (!std::ranges::all_of(revision.changes, look)) break;
      }
    }
    if (missed != nullptr) Missed(*missed);
  }

  void Missed(const MvccChange& change) {
    const int64_t revision = change.entry.mod;
    const auto pass = std::ranges::lower_bound(passed_, revision, {}, &Passage::first);
    const MvccMessage& message = *pass->second;
    const auto why = [&] {
      const MvccRequest* const compaction =
          log_.CompactionOf(revision, log_.findings().op(message.operation).ret);
      const std::string hint =
          compaction == nullptr || message.asked
              ? ""
              : Format(
                    " Before that, {} had asked to compact at {}, but the watch did not end with "
                    "an error.",
                    log_.Name(compaction->operation), MvccRevisionWords(compaction->at));
      return Format(
          "{} Without that event, {} {} {}.{}", log_.Proof(change), log_.Name(message.operation),
          message.events.empty() ? "announced that it had delivered everything up to" : "delivered",
          MvccRevisionWords(pass->first), hint);
    };
    if (message.asked) {
      return Report("watch-early-progress", "early progress", revision, change.source,
                    message.operation, "announced progress before it had delivered the events",
                    why);
    }
    // A compaction at the revision of a delete is known to drop it, which is a bug of its own.
    const bool tombstone = change.entry.deleted() && revision == watch_.from;
    Report(tombstone ? "watch-missed-delete" : "watch-missed-event",
           tombstone ? "missed delete" : "missed event", revision, change.source, message.operation,
           Format("left out {}", log_.Words(change.entry)), why);
  }

  using Passage = std::pair<int64_t, const MvccMessage*>;

  const MvccLog& log_;
  const MvccWatch& watch_;
  int64_t first_;     // the first revision that it must deliver; 0: not known yet
  int64_t last_ = 0;  // of the last event
  const MvccMessage *last_message_ = nullptr, *promise_ = nullptr;
  bool jumped_ = false;
  std::vector<Passage> passed_;  // the messages that first reached a revision
  boost::unordered_flat_map<std::pair<int64_t, MvccKey>, uint32_t> delivered_;  // by which poll
  std::set<std::string_view> reported_;
};

}  // namespace

std::vector<MvccCoverage> JudgeMvccWatches(const MvccLog& log) {
  std::vector<MvccCoverage> covered;
  for (const MvccWatch& watch : log.history().watches) {
    const MvccCoverage coverage = MvccWatchJudge(log, watch).Run();
    if (coverage.watch != nullptr && coverage.first <= coverage.last) covered.push_back(coverage);
  }
  return covered;
}

MvccWatched::MvccWatched(const std::vector<MvccCoverage>& coverages, size_t keys) : keys_(keys) {
  boost::unordered_flat_map<size_t, std::vector<MvccSpan>> spans;
  for (const MvccCoverage& coverage : coverages) {
    size_t left = keys + coverage.watch->range.key, right = keys + coverage.watch->range.end;
    for (; left < right; left /= 2, right /= 2) {
      if (left % 2 == 1) spans[left++].push_back({coverage.first, coverage.last});
      if (right % 2 == 1) spans[--right].push_back({coverage.first, coverage.last});
    }
  }
  for (auto& [node, own] : spans) nodes_.emplace(node, std::move(own));
}

bool MvccWatched::Has(MvccKey key, int64_t revision) const {
  for (size_t node = keys_ + key; node > 0; node /= 2) {
    const auto found = nodes_.find(node);
    if (found != nodes_.end() && found->second.Has(revision)) return true;
  }
  return false;
}

}  // namespace cleave
