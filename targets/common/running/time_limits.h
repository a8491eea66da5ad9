// Waiting with a limit, for the steps that RunningStore takes in somebody else's store.
#pragma once

#include <chrono>

#include "harness/run/asio.h"
#include "harness/run/faults/finish_within.h"

namespace cleave {

/// Pauses, because somebody else's server must not be flooded with logins.
asio::awaitable<void> SpareTheStore(
    std::chrono::milliseconds time = std::chrono::milliseconds(100));

}  // namespace cleave
