// Applies changes in the order of their revisions, and compares every answer with the keys at its
// revision. An answer costs O(log keys) and its entries. Both passes of the checker use this.
#pragma once

#include "checkers/mvcc/mvcc_keys.h"

namespace cleave {

class MvccReplay {
 public:
  /// Takes what is wrong, with the arguments of MvccLog::Report.
  using Objection =
      std::function<void(const char*, const char*, int64_t, std::initializer_list<uint32_t>,
                         const std::function<std::string()>&)>;

  MvccReplay(const MvccLog& log, const MvccLeases& leases, MvccKeys* keys);

  /// Replays what is known of each revision, and reports to the log.
  void RunWithDoubts();

  /// For a caller that fills the gaps itself.
  void OnObjection(Objection object);
  /// Runs the writer of a revision.
  void Execute(const MvccRevision& made) { Execute(*made.writer, made.number - 1, &made); }
  void Apply(MvccChange change);
  /// Judges the answers about the revisions before this one that have not been judged yet.
  void LookBefore(int64_t revision);
  /// Makes the answers about this revision the next to be judged.
  void Rewind(int64_t revision);
  size_t looks() const { return looks_.size(); }

 private:
  /// What an operation saw of one revision: a whole request that wrote nothing, a get that names
  /// the revision, or what an event says that the key was before.
  struct Look {
    int64_t at = 0;
    uint32_t operation = 0;
    bool writes = false;  // it is the request that makes the next revision
    const MvccRequest* request = nullptr;
    const MvccStep* step = nullptr;
    const MvccEvent* event = nullptr;
  };

  void Judge(const Look& look);
  /// `made` is the revision that the request made, if any.
  void Execute(const MvccRequest& request, int64_t before, const MvccRevision* made);
  void WrongBranch(const MvccRequest& request, int64_t before);
  /// A sentence about the last change of a key.
  std::string State(const MvccChange& last) const;
  /// Objects to a key that exists at this revision, if its lease had ended by then.
  void Outlives(const MvccChange& change, int64_t at, uint32_t reader,
                const MvccRequest* revocation = nullptr);
  void WrongRange(const Look& look, const std::string& what);
  /// Returns whether the key is as the entry shows it.
  bool SeesEntry(const Look& look, const MvccEntry& entry, const char* anomaly);
  /// The key exists as far as the changes show, but the operation did not find it.
  void SeesNo(const Look& look, MvccKey key, uint32_t describer = kNone);
  void Sees(const Look& look, const MvccStep& step);
  void SeesCount(const Look& look, const MvccStep& step);

  const MvccLog& log_;
  const MvccLeases& leases_;
  MvccKeys& keys_;
  const std::span<const MvccEntry> entries_;
  BigVector<Look> looks_;  // by revision
  size_t next_ = 0;        // the first look that has not been judged
  Objection object_;
  bool doubts_ = true;
  std::set<MvccLease> outlived_;  // leases that were reported
};

}  // namespace cleave
