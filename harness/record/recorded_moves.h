// The moves of shards in a history, for the timeline and for the stories of writes.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "harness/history/history.h"

namespace cleave {

struct RecordedMove {
  int64_t begin = 0, end = 0;
  std::string node;           // that took the call
  std::string from, to, key;  // "" if the store chose it
  bool succeeded = false;     // A move that failed may still have taken place.

  /// "A shard moved from g1 to g2 within 70 ms." `what` is "A shard" or "The key's shard".
  std::string Words(const std::string& what) const;
};

/// In the order of their ends. O(fault events).
std::vector<RecordedMove> RecordedMoves(const History& history);

}  // namespace cleave
