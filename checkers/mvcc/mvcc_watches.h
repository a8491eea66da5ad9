// Judges what each watch delivered: in order, once, whole revisions, nothing left out, and progress
// notifications that follow the events that they cover and never go back. A watch may be late by
// any time.
#pragma once

#include "checkers/mvcc/mvcc_log.h"

namespace cleave {

/// A watch without an anomaly says that it has delivered all changes of these revisions.
struct MvccCoverage {
  const MvccWatch* watch = nullptr;
  int64_t first = 0, last = 0;
};

/// A watch costs its events, and the keys in its range or the revisions that it passed, whichever
/// are fewer.
std::vector<MvccCoverage> JudgeMvccWatches(const MvccLog& log);

/// Whether any watch passed a revision for a key. O(log² n).
class MvccWatched {
 public:
  MvccWatched(const std::vector<MvccCoverage>& coverages, size_t keys);
  bool Has(MvccKey key, int64_t revision) const;

 private:
  size_t keys_;
  /// A segment tree over the keys: node i has the children 2i and 2i + 1, and key k is keys_ + k.
  boost::unordered_flat_map<size_t, MvccSpans> nodes_;
};

}  // namespace cleave
