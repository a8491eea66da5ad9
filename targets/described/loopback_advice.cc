// Many servers keep an admin port on loopback. So a port matters only if the file names it, or if
// the server has none that Cleave reaches.
#include "targets/described/loopback_advice.h"

#include <algorithm>

#include "harness/base/format.h"

namespace cleave {

std::string LoopbackAdvice(const UserDescription& description, size_t index,
                           const std::set<NodeListener>& listeners) {
  std::set<int> reached, named;
  for (const auto& [name, first] : description.ports) named.insert(description.PortOf(name, index));
  for (const NodeListener& one : listeners) {
    const bool shared = description.localhost && one.address != "::1";
    if (!one.udp && (shared || !one.OnLoopback())) reached.insert(one.port);
  }
  for (const NodeListener& one : listeners) {
    if (one.udp || reached.contains(one.port)) continue;
    if (!reached.empty() && !named.contains(one.port)) continue;
    const std::string seen = Format("Port {} is open only on {}", one.port, one.address);
    if (one.address == "::1") {
      return seen + R"(: let the server listen on {ip}, or on 127.0.0.1 with "localhost": true.)";
    }
    return seen + R"(: add "localhost": true to the target file, or let it listen on {ip}.)";
  }
  return "";
}

}  // namespace cleave
