// What the answers of a history show of each revision, and when each revision was first seen.
// Building it finds the anomalies that need no replay: revisions that go back, answers that
// disagree about one revision, and values that nobody wrote. O(n log n).
#pragma once

#include <map>
#include <set>

#include "checkers/findings.h"
#include "checkers/mvcc/mvcc_history.h"

namespace cleave {

struct MvccChange {
  MvccEntry entry = {};
  uint32_t source = kNone;  // the operation that made the change, or else one that shows it
};

/// A revision without a writer is a gap: an unanswered request or the end of a lease made it, or
/// another client of the store. Its changes are those that some answer shows.
struct MvccRevision {
  const MvccRequest* writer = nullptr;
  std::map<std::string_view, MvccChange> changes = {};
};

/// Copies what `seen` knows of a key into `known`. Returns the field in which they differ, if any.
const char* MergeMvccFields(const MvccEntry& seen, MvccEntry* known);

class MvccLog {
 public:
  MvccLog(const MvccHistory& history, Findings* findings);

  const MvccHistory& history() const { return history_; }
  Findings& findings() const { return findings_; }
  const std::map<int64_t, MvccRevision>& revisions() const { return revisions_; }
  std::map<int64_t, MvccRevision>& revisions() { return revisions_; }
  /// From this revision on, a number may stand for two different changes. That has been reported,
  /// and whatever else is wrong there would only be its consequence.
  int64_t horizon() const { return horizon_; }
  /// The highest revision in any answer.
  int64_t newest() const { return sightings_.empty() ? 0 : sightings_.back().revision; }
  /// The first operation to return that shows this revision or a later one, up to newest().
  uint32_t Witness(int64_t revision) const;

  /// `words` returns the explanation. An empty `kind` is that of the name.
  void Report(const char* name, const char* kind, int64_t revision,
              std::initializer_list<uint32_t> operations,
              const std::function<std::string()>& words) const;
  /// Whether there are anomalies, and all concern watches.
  bool OnlyWatchesAreWrong() const { return of_watches_ && !of_others_; }
  /// The compaction that was called first of those at this revision or a later one, if that was
  /// before `position`; else nullptr. O(n).
  const MvccRequest* CompactionOf(int64_t revision, Position position) const;
  std::string Name(uint32_t operation) const { return history_.name(operation); }
  /// `the put of 7 to "k1" at revision 5`.
  std::string Words(const MvccEntry& change) const;
  /// `Process 3's put (event 7) set "k1" to 7 at revision 5.`
  std::string Proof(const MvccChange& change) const;

 private:
  struct Sighting {
    Position ret = 0;
    int64_t revision = 0;
    uint32_t operation = 0;
  };
  struct Put {
    bool possible = false;    // a request that may have happened puts this value
    uint32_t failed = kNone;  // a request that did not
  };

  void FindSightings();
  const Sighting* NewestBefore(Position call) const;
  void TakePuts(const MvccRequest& request);
  void TakeWrite(const MvccRequest& request);
  void JudgeRead(const MvccRequest& request);
  void JudgeCompactions() const;
  /// `at` is the revision at which the operation `source` saw the entry.
  void ForEachEntry(void (MvccLog::*take)(const MvccEntry& entry, int64_t at, uint32_t source));
  void JudgeValue(const MvccEntry& entry, int64_t at, uint32_t source);
  void Learn(const MvccEntry& entry, int64_t at, uint32_t source);

  const MvccHistory& history_;
  Findings& findings_;
  std::map<int64_t, MvccRevision> revisions_;
  std::vector<Sighting> sightings_;  // each higher and later than the one before
  std::map<std::pair<std::string_view, uint32_t>, Put> puts_;
  std::set<int64_t> disputed_;  // revisions that were reported
  bool went_back_ = false;
  mutable bool of_watches_ = false, of_others_ = false;  // whether such anomalies were reported
  int64_t horizon_ = INT64_MAX;
};

std::string MvccKeyWords(std::string_view key);
inline std::string MvccRevisionWords(int64_t revision) {
  return "revision " + std::to_string(revision);
}

}  // namespace cleave
