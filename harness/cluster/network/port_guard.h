// Closes the ports of a server without passwords to all but some addresses, while the object lives.
#pragma once

#include <optional>
#include <set>

#include "harness/cluster/network/nftables.h"

namespace cleave {

class PortGuard {
 public:
  /// `table` is a name of its own on this host. Changes nothing yet.
  PortGuard(std::string table, std::vector<std::string> admitted)
      : table_(std::move(table)), admitted_(std::move(admitted)) {}

  /// Adds to the closed ports. Does nothing if `admitted` is empty. Throws without CAP_NET_ADMIN,
  /// and if a new port is in use: that is somebody else's service, which must stay reachable.
  void Close(std::span<const uint16_t> ports);

 private:
  const std::string table_;
  const std::vector<std::string> admitted_;
  std::set<uint16_t> closed_;
  std::optional<Nftables> nftables_;
};

}  // namespace cleave
