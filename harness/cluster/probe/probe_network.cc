// The trials of network mechanisms: see probe_trials.h.
#include <net/if.h>

#include <stdexcept>

#include "harness/cluster/network/connection_gate.h"
#include "harness/cluster/network/localhost_router.h"
#include "harness/cluster/network/socket_lookup.h"
#include "harness/cluster/network/net_namespace.h"
#include "harness/cluster/network/netlink.h"
#include "harness/cluster/network/nftables.h"
#include "harness/cluster/network/packet_socket.h"
#include "harness/cluster/probe/probe_trials.h"

namespace cleave::trials {
namespace {

void AddLink(NetlinkSocket& netlink, const char* name, const char* kind) {
  NetlinkRequest request(RTM_NEWLINK, NLM_F_CREATE | NLM_F_EXCL, ifinfomsg{});
  request.Add(IFLA_IFNAME, name).Begin(IFLA_LINKINFO).Add(IFLA_INFO_KIND, kind).End();
  netlink.Send(request, std::string("making a ") + kind);
}

}  // namespace

std::string VethAndBridge() {
  NetlinkSocket netlink;
  AddLink(netlink, "probe", "bridge");
  AddLink(netlink, "port", "veth");
  ifinfomsg port = {};
  port.ifi_index = static_cast<int>(if_nametoindex("port"));
  NetlinkRequest join(RTM_SETLINK, 0, port);
  join.Add(IFLA_MASTER, uint32_t{if_nametoindex("probe")});
  netlink.Send(join, "joining a bridge");
  return "made";
}

std::string NftablesBridge() {
  Nftables nftables;
  const PortPair link = {1, 2};
  nftables.Create({"cut"}, 1);
  nftables.Replace("cut", {&link, 1});
  if (nftables.List("cut").size() != 1 || nftables.DroppedPackets("cut") != 0) {
    throw std::runtime_error("the kernel does not list what was added");
  }
  return "a set of links, a rule that drops and counts";
}

std::string PacketSockets() {
  const PacketSocket socket;
  return "a ring of copied packets";
}

std::string SharedLocalhost() {
  const ScopedFd controller = CurrentNetNamespace(), node = MakeNetNamespace();
  const LocalhostRouter router({{controller.get(), 1}, {node.get(), 2}});
  return "NAT, a queue of packets, a list of sockets";
}

std::string GateOfConnections() {
  const SocketLookup sockets;
  const ConnectionGate gate([](ConnectionGate::Held&) {}, /*diverts=*/true);
  return "a queue of packets, NAT, a list of sockets";
}

}  // namespace cleave::trials
