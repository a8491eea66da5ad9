// An IPv4 or IPv6 address, and what this machine's routes say about it.
#pragma once

#include <sys/socket.h>

#include <optional>
#include <string>

namespace cleave {

struct IpAddress {
  std::string bytes;  // 4 or 16, as in a packet

  /// Throws std::invalid_argument unless the text is a numeric address.
  static IpAddress Parse(const std::string& text);
  std::string Text() const;
  int family() const { return bytes.size() == 4 ? AF_INET : AF_INET6; }
  sockaddr_storage SocketAddress() const;
  /// The address from which this machine sends to this one; nothing without a route. Sends nothing.
  std::optional<IpAddress> Source() const;
  bool IsOfThisMachine() const;
  bool operator==(const IpAddress&) const = default;
};

}  // namespace cleave
