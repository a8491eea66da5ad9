// Where a server listens, and where a client dials to reach it.
#pragma once

#include <cstdint>
#include <functional>
#include <string>

namespace cleave {

struct HostPort {
  std::string address;  // IPv6 without brackets
  uint16_t port = 0;

  auto operator<=>(const HostPort&) const = default;
  /// The address as a URL has it: "[::1]".
  std::string Host() const {
    return address.find(':') == std::string::npos ? address : "[" + address + "]";
  }
  std::string Text() const { return Host() + ":" + std::to_string(port); }
};

/// What a client of the node with this name dials to reach `server`, e.g. a proxy. Both addresses
/// are numeric. TLS still verifies the server's own name. Probes, setup and cleanup dial directly.
using ClientRoute = std::function<HostPort(const std::string& node, const HostPort& server)>;

}  // namespace cleave
