// Finds the reads that tell something about the lag of a write.
#pragma once

#include <string_view>
#include <vector>

#include "harness/history/history.h"

namespace cleave {

/// A read that was called after a write or a delete was acknowledged.
struct LagLook {
  uint32_t read, write;
  bool missed;
  int64_t age = 0;  // for the caller
};

/// For each read in call order: the oldest write that it certainly misses, and the newest write
/// before that one which it shows and which another node took. Only a write that the key ends with
/// counts, because a node need not show the others. `type` is "register", "set" or "counter".
/// Linear in the size of the history, apart from sorting and one binary search for each read.
std::vector<LagLook> FindLagLooks(const History& history, std::string_view type);

/// Whether the final reads of some key differ among the replicas, so that a write has not arrived.
bool EndsWithoutAgreement(const History& history);

}  // namespace cleave
