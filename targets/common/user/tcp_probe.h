// Tests whether a TCP server listens.
#pragma once

#include <chrono>
#include <cstdint>
#include <string>

#include "harness/run/asio.h"

namespace cleave {

/// Whether the address accepts a TCP connection within `limit`. The connection is closed at once.
/// `address` may be a name.
asio::awaitable<bool> AcceptsConnections(const std::string& address, uint16_t port,
                                         std::chrono::milliseconds limit);

}  // namespace cleave
