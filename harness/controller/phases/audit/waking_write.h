// A Raft without a no-op applies its old entries only when a new one commits. So its dumps lack
// data after a restart, until a client writes.
#pragma once

#include "harness/controller/phases/audit/replicas.h"
#include "harness/controller/phases/final/last_phase.h"

namespace cleave {

/// Writes something new, which cannot repair what was lost. Returns whether a node acknowledged it.
/// `sent` counts the attempts. Each has its own key, because a store may refuse a second write.
asio::awaitable<bool> SendWakingWrite(const LastPhase& phase, int64_t* sent);

/// The changes from `before` that write which still count `after` it. Whatever else differs now is
/// its own doing.
std::vector<CopyDifference> ChangesDespiteWrite(std::vector<CopyDifference> before,
                                                const std::vector<CopyDifference>& after);

}  // namespace cleave
