// Finds out how well a store comes back when its nodes start again.
#pragma once

#include "harness/commands/doctor/rehearsal_steps.h"

namespace cleave {

/// From the worst to the best.
enum class Comeback : uint8_t {
  kUntried,         // The store did not work before the restart.
  kExits,           // A server refuses to start again.
  kBroken,          // The nodes take no write, or no longer share it.
  kLosesData,       // A write from before the restart is gone.
  kNeedsFirstNode,  // The last node cannot start while the first one is down.
  kWhole
};

/// Stops all nodes cleanly, and starts them again. If `without_first`, it then restarts the last
/// node while the first one is down. The file must have the rules of its reads and writes.
asio::awaitable<void> TryRestarts(const RehearsedStore& rehearsed, bool keeps_data,
                                  bool without_first, Comeback* result);

}  // namespace cleave
