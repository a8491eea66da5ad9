// See listeners.h. Every process of a node shows the sockets of the node's whole network.
#include "harness/run/nodes/listeners.h"

#include "harness/base/format.h"
#include "harness/base/read_file.h"
#include "harness/base/words.h"
#include "harness/run/nodes/socket_table.h"

namespace cleave {

std::set<NodeListener> ListenersOf(const Node& node) {
  if (node.site().remote) return {};
  const std::vector<ProcessState> processes = node.Processes();
  if (processes.empty()) return {};
  std::set<NodeListener> listeners;
  for (const bool udp : {false, true}) {
    const std::string table =
        Format("/proc/{}{}", processes.front().pid, udp ? "/net/udp" : "/net/tcp");
    for (const auto& socket : ParseSocketTable(ContentOfFile(table) + ContentOfFile(table + "6"))) {
      if (udp ? !socket.established : socket.listens)
        listeners.insert({udp, socket.port, socket.address});
    }
  }
  return listeners;
}

std::string ListenersInWords(const Node& node) {
  std::vector<std::string> places;
  for (const NodeListener& one : ListenersOf(node)) {
    std::string host = one.address.empty() ? "*" : one.address;
    if (host.contains(':')) host = Format("[{}]", host);
    places.push_back(Format("{}:{}{}", host, one.port, one.udp ? "/udp" : ""));
  }
  return Format("listens on {}", places.empty() ? "no port" : Join(places));
}

}  // namespace cleave
