// Finds out whether a write that the final reads have missed is lost, or only late. The reads are
// repeated until they show it, or for kLongestLag. So the answer does not depend on how soon after
// the write or the healing the run has ended.
#pragma once

#include "harness/run/final/last_phase.h"

namespace cleave {

/// Does nothing unless a final read has missed a write since the last call. Returns false if no
/// node has answered the last repetition of such a read, so that nobody knows the write's fate.
asio::awaitable<bool> AwaitMissedWrites(const LastPhase& phase, std::vector<Node*> nodes);

}  // namespace cleave
