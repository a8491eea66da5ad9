// Chooses a cause for every gap, so that the replay has no doubt left, and takes choices back until
// all answers are right. The replay with doubts has found most anomalies before. This finds those
// that depend on how many unanswered requests fit into the gaps, and in which order.
#pragma once

#include "checkers/mvcc/mvcc_replay.h"

namespace cleave {

struct MvccSearchResult {
  enum class End : uint8_t { kFound, kImpossible, kGaveUp };
  End end = End::kImpossible;
  uint64_t gaps = 0;  // that got a cause
  /// The furthest that any choice came, and what was wrong there.
  int64_t revision = -1;
  std::vector<uint32_t> operations = {};
  std::string why = {};
};

/// The store is empty at revision `empty`. If other clients may have made the gaps, the search
/// gives up after a number of steps that is linear in the history. Otherwise only time limits it.
MvccSearchResult SearchMvccGaps(const MvccLog& log, const MvccLeases& leases,
                                const MvccWatched& watched, int64_t empty, MvccKeys* keys,
                                MvccReplay* replay);

}  // namespace cleave
