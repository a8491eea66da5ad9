// Waiting with a limit, for the steps that RunningStore takes in somebody else's store.
#pragma once

#include <chrono>

#include "harness/run/faults/finish_within.h"
#include "harness/run/sleep.h"

namespace cleave {

/// Pauses, because somebody else's server must not be flooded with logins.
inline asio::awaitable<void> SpareTheStore(
    std::chrono::milliseconds time = std::chrono::milliseconds(100)) {
  return Sleep(time);
}

}  // namespace cleave
