// What the answers of a history show of each revision, and when each revision was first seen.
// Building it finds the anomalies that need no replay: revisions that go back, answers that
// disagree about one revision, and values that nobody wrote. O(n log n).
#pragma once

#include <boost/unordered/unordered_flat_map.hpp>
#include <functional>

#include "checkers/findings.h"
#include "checkers/mvcc/mvcc_history.h"
#include "harness/base/format.h"

namespace cleave {

struct MvccChange {
  MvccEntry entry = {};
  uint32_t source = kNone;     // the operation that made the change, or else one that shows it
  uint32_t describer = kNone;  // one that gives its version
  int64_t seen_until = 0;      // the last revision at which an answer shows it
};

/// A revision without a writer is a gap: an unanswered request or the end of a lease made it, or
/// another client of the store. Its changes are those that some answer shows.
struct MvccRevision {
  int64_t number = 0;
  const MvccRequest* writer = nullptr;
  std::span<const MvccChange> changes = {};  // by key

  const MvccChange* ChangeOf(MvccKey key) const;
};

/// A set of revisions. A question takes O(log spans).
class MvccSpans {
 public:
  explicit MvccSpans(std::vector<MvccSpan> spans = {});
  /// The last span that begins at this revision or before; an empty one at 0 if there is none.
  MvccSpan Last(int64_t revision) const;
  bool Has(int64_t revision) const { return Last(revision).last >= revision; }
  /// The last revision up to this one that is not in the set.
  int64_t LastOutside(int64_t revision) const;

 private:
  std::vector<MvccSpan> spans_;  // sorted; they do not touch
};

inline bool MayBeSameValue(ValueId a, ValueId b) {
  return a == b || (a != kNoValue && b != kNoValue && (a == kUnknownValue || b == kUnknownValue));
}
/// Copies what `seen` knows of a key into `known`. Returns the field in which they differ, if any.
const char* MergeMvccFields(const MvccEntry& seen, MvccEntry* known);

class MvccLog {
 public:
  MvccLog(const MvccHistory& history, Findings* findings);

  const MvccHistory& history() const { return history_; }
  Findings& findings() const { return findings_; }
  /// The revisions from this one on of which a change is known.
  std::span<const MvccRevision> revisions(int64_t first = 0) const;
  /// The known changes of a key from this revision on, and the last one before it or nullptr.
  std::span<const MvccChange* const> ChangesOf(MvccKey key, int64_t first = 0) const;
  const MvccChange* ChangeBefore(MvccKey key, int64_t revision) const;
  /// See MvccHistory::foreign. Answered writes made none of its spans entirely.
  const MvccSpans& foreign() const { return foreign_; }
  /// From this revision on, a number may stand for two different changes. That has been reported,
  /// and whatever else is wrong there would only be its consequence.
  int64_t horizon() const { return horizon_; }
  /// The highest revision in any answer.
  int64_t newest() const { return seen_revisions_.empty() ? 0 : seen_revisions_.back().revision; }
  /// The first operation to return that shows this revision or a later one, up to newest().
  uint32_t Witness(int64_t revision) const;
  /// When that operation returned. Whatever made the revision was called before.
  Position Seen(int64_t revision) const { return findings_.op(Witness(revision)).ret; }
  /// The highest revision in the answers that returned before this position.
  int64_t NewestAt(Position position) const;

  /// `words` returns the explanation. An empty `kind` is that of the name.
  void Report(const char* name, const char* kind, int64_t revision,
              std::initializer_list<uint32_t> operations,
              const std::function<std::string()>& words) const;
  bool AnyIsWrong() const { return of_watches_ || of_others_; }
  /// Whether there are anomalies, and all concern watches.
  bool OnlyWatchesAreWrong() const { return of_watches_ && !of_others_; }
  /// The compaction that was called first of those at this revision or a later one, if that was
  /// before `position`; else nullptr. O(n).
  const MvccRequest* CompactionOf(int64_t revision, Position position) const;
  std::string Name(uint32_t operation) const { return history_.Name(operation); }
  /// `the put of 7 to "k1" at revision 5`.
  std::string Words(const MvccEntry& change) const;
  std::string KeyText(MvccKey key) const { return history_.KeyText(key); }
  /// `version 2, create revision 5 and lease 7`, as far as they are known.
  std::string FieldWords(const MvccEntry& entry) const;
  /// `Process 3's put (event 7) set "k1" to 7 at revision 5.`
  std::string Proof(const MvccChange& change) const;

 private:
  struct SeenRevision {
    Position ret = 0;
    uint32_t operation = 0;
    int64_t revision = 0;
  };
  struct Observation {
    int64_t mod = 0;
    MvccKey key = 0;
    uint32_t entry = 0, source = kNone;
    int64_t until = 0;  // the last revision at which it was seen
  };

  void FindSeenRevisions();
  const SeenRevision* NewestBefore(Position call) const;
  /// The place for the answered write of a revision, which holds nullptr if there is none.
  const MvccRequest*& Writer(int64_t revision);
  void TakeWrite(const MvccRequest& request);
  void JudgeRead(const MvccRequest& request);
  void JudgeCompactions() const;
  /// Calls `take(entry, at, source)`: the operation `source` saw the entry at the revision `at`.
  template <class Take>
  void ForEachEntry(Take take) const;
  /// The distinct entries in answers, by revision and key.
  BigVector<Observation> Observations() const;
  void JudgeValues(const BigVector<Observation>& observations);
  void Learn(const BigVector<Observation>& observations);
  void Merge(const MvccChange& seen, const MvccRequest* writer, MvccChange* known);
  void JudgeFuture() const;
  void Index();

  const MvccHistory& history_;
  Findings& findings_;
  // The writers are only kept while the log is built. Most revisions are near the beginning.
  const int64_t beginning_;
  BigVector<const MvccRequest*> near_writers_;
  boost::unordered_flat_map<int64_t, const MvccRequest*> far_writers_;
  BigVector<MvccChange> changes_;  // by revision and key
  BigVector<MvccRevision> revisions_;
  BigVector<const MvccChange*> by_key_;  // by key and revision
  std::vector<uint32_t> first_of_key_;   // indices into by_key_
  MvccSpans foreign_;
  BigVector<SeenRevision> seen_revisions_;  // each higher and later than the one before
  mutable size_t hint_ = 0;        // the sighting that NewestBefore found last
  int64_t disputed_ = 0;           // the last revision whose fields were reported
  bool went_back_ = false;
  mutable bool of_watches_ = false, of_others_ = false;  // whether such anomalies were reported
  int64_t horizon_ = INT64_MAX;
};

inline std::string MvccRevisionWords(int64_t revision) { return Format("revision {}", revision); }

}  // namespace cleave
