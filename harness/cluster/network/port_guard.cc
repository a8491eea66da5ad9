// See port_guard.h.
#include "harness/cluster/network/port_guard.h"

#include <fstream>
#include <sstream>

#include "harness/base/format.h"
#include "harness/cluster/network/ip_address.h"

namespace cleave {
namespace {

/// Whether a server has the port, other than on 127.0.0.0/8, which the guard leaves open.
bool PortIsServed(uint16_t port) {
  for (const std::string table : {"tcp", "tcp6", "udp", "udp6"}) {
    std::ifstream file("/proc/thread-self/net/" + table);
    for (std::string line; std::getline(file, line);) {
      std::string slot, local, remote, state;
      std::istringstream(line) >> slot >> local >> remote >> state;
      if (state != (table.starts_with("tcp") ? "0A" : "07")) continue;
      if (local.compare(6, 3, "7F:") == 0) continue;  // little-endian
      if (std::stoi(local.substr(local.find(':') + 1), nullptr, 16) == port) return true;
    }
  }
  return false;
}

}  // namespace

void PortGuard::Close(std::span<const uint16_t> ports) {
  if (admitted_.empty()) return;
  std::set<uint16_t> all = closed_;
  for (const uint16_t port : ports) {
    if (all.insert(port).second && PortIsServed(port)) {
      throw std::runtime_error(
          Format("another program listens on port {}; stop it, or test it with \"running\" in the "
                 "cluster file",
                 port));
    }
  }
  if (all == closed_) return;
  if (!nftables_) {
    std::vector<std::string> sources;
    for (const std::string& text : admitted_) sources.push_back(IpAddress::Parse(text).bytes);
    Nftables made(table_);
    made.CreatePortFilter(sources);
    nftables_ = std::move(made);
  }
  std::vector<std::string> keys;
  for (const uint16_t port : all) {
    keys.push_back({static_cast<char>(port >> 8), static_cast<char>(port)});
  }
  nftables_->ReplaceKeys("ports", keys);
  closed_ = std::move(all);
}

}  // namespace cleave
