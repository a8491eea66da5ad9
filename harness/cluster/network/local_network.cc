// Builds the network with netlink and cuts links with nftables. Interface indices are chosen, not
// looked up, because nobody else makes interfaces in these namespaces.
#include "harness/cluster/network/local_network.h"

#include <arpa/inet.h>
#include <linux/if_addr.h>
#include <linux/if_bridge.h>
#include <linux/if_link.h>
#include <linux/neighbour.h>
#include <linux/veth.h>
#include <net/if.h>

#include <algorithm>
#include <array>
#include <fstream>

#include "harness/cluster/network/localhost_router.h"
#include "harness/cluster/network/net_namespace.h"

namespace cleave {
namespace {

using Mac = std::array<uint8_t, 6>;

constexpr int kLoopback = 1;
constexpr int kBridge = 1000;         // in the controller
constexpr int kEthernet = 1000;       // eth0, in every node
constexpr uint8_t kController = 254;  // the host part of its address
constexpr const char* kBridgeName = "cleave";
constexpr uint16_t kCreate = NLM_F_CREATE | NLM_F_EXCL;

std::string PortName(int node) { return "n" + std::to_string(node + 1); }
uint8_t Host(int node) { return static_cast<uint8_t>(node + 1); }
uint32_t Ip(uint8_t host) { return htonl(0x0a2a0000u | host); }  // 10.42.0.host
Mac MacOf(uint8_t host) { return {0x02, 0, 0, 0, 0, host}; }     // locally administered

ifinfomsg LinkHeader(int index, unsigned flags = 0) {
  ifinfomsg header = {};
  header.ifi_index = index;
  header.ifi_flags = flags;
  header.ifi_change = flags;
  return header;
}

void AddBridge(NetlinkSocket& netlink) {
  NetlinkRequest request(RTM_NEWLINK, kCreate, LinkHeader(kBridge));
  const Mac mac = MacOf(kController);
  request.Add(IFLA_IFNAME, kBridgeName).Add(IFLA_ADDRESS, mac.data(), mac.size());
  request.Begin(IFLA_LINKINFO).Add(IFLA_INFO_KIND, "bridge").Begin(IFLA_INFO_DATA);
  request.Add(IFLA_BR_STP_STATE, uint32_t{0}).Add(IFLA_BR_FORWARD_DELAY, uint32_t{0});
  request.Add8(IFLA_BR_MCAST_SNOOPING, 0).End().End();
  netlink.Send(request, "making a bridge");
}

/// Makes the bridge's port in this namespace and the node's eth0 in the other.
void AddVeth(NetlinkSocket& netlink, int node, int node_namespace) {
  NetlinkRequest request(RTM_NEWLINK, kCreate, LinkHeader(LocalNetwork::Port(node)));
  const ifinfomsg peer = LinkHeader(kEthernet);
  const Mac mac = MacOf(Host(node));
  request.Add(IFLA_IFNAME, PortName(node));
  request.Begin(IFLA_LINKINFO).Add(IFLA_INFO_KIND, "veth").Begin(IFLA_INFO_DATA);
  request.Begin(VETH_INFO_PEER).Append(&peer, sizeof peer).Add(IFLA_IFNAME, "eth0");
  request.Add(IFLA_ADDRESS, mac.data(), mac.size());
  request.Add(IFLA_NET_NS_FD, static_cast<uint32_t>(node_namespace)).End().End().End();
  netlink.Send(request, "making a veth pair");
}

void SetMaster(NetlinkSocket& netlink, int index, int master) {
  NetlinkRequest request(RTM_SETLINK, 0, LinkHeader(index));
  request.Add(IFLA_MASTER, static_cast<uint32_t>(master));
  netlink.Send(request, "joining a bridge");
}

/// Brings a link up without the IPv6 address that it would make for itself. The announcements of
/// that address would count as packets of a cut.
void SetUp(NetlinkSocket& netlink, int index) {
  NetlinkRequest quiet(RTM_SETLINK, 0, LinkHeader(index));
  quiet.Begin(IFLA_AF_SPEC).Begin(AF_INET6);
  quiet.Add8(IFLA_INET6_ADDR_GEN_MODE, IN6_ADDR_GEN_MODE_NONE).End().End();
  try {
    netlink.Send(quiet, "silencing IPv6");
  } catch (const std::system_error&) {  // a kernel without IPv6 announces nothing
  }
  NetlinkRequest up(RTM_SETLINK, 0, LinkHeader(index, IFF_UP));
  netlink.Send(up, "bringing a link up");
}

void AddAddress(NetlinkSocket& netlink, int index, uint8_t host) {
  ifaddrmsg header = {};
  header.ifa_family = AF_INET;
  header.ifa_prefixlen = 24;
  header.ifa_index = index;
  NetlinkRequest request(RTM_NEWADDR, kCreate, header);
  request.Add(IFA_LOCAL, Ip(host)).Add(IFA_ADDRESS, Ip(host)).Add(IFA_BROADCAST, Ip(255));
  netlink.Send(request, "adding an address");
}

/// Lets a server that names no interface send to these addresses. `gateway` is big-endian.
void AddRouteOnLink(NetlinkSocket& netlink, uint32_t addresses, uint8_t prefix_length,
                    uint32_t gateway = 0) {
  rtmsg header = {};
  header.rtm_family = AF_INET;
  header.rtm_dst_len = prefix_length;
  header.rtm_table = RT_TABLE_MAIN;
  header.rtm_protocol = RTPROT_BOOT;
  header.rtm_scope = gateway == 0 ? RT_SCOPE_LINK : RT_SCOPE_UNIVERSE;
  header.rtm_type = RTN_UNICAST;
  NetlinkRequest request(RTM_NEWROUTE, kCreate, header);
  request.Add(RTA_DST, htonl(addresses)).Add(RTA_OIF, uint32_t{kEthernet});
  if (gateway != 0) request.Add(RTA_GATEWAY, gateway);
  netlink.Send(request, "adding a route");
}

/// A server may find its own address by asking for a route to the outside.
void AddRouteToNowhere(NetlinkSocket& netlink) {
  try {
    Nftables("cleave_outside").CreateDeadEnd(Ip(kController));
  } catch (const std::system_error&) {
    return;  // This kernel cannot refuse a connection, which would then hang on the route.
  }
  AddRouteOnLink(netlink, INADDR_ANY, 0, Ip(kController));
}

void AddNeighbour(NetlinkSocket& netlink, int index, uint8_t host, uint8_t family = AF_INET) {
  ndmsg header = {};
  header.ndm_family = family;
  header.ndm_ifindex = index;
  header.ndm_state = NUD_PERMANENT;
  NetlinkRequest request(RTM_NEWNEIGH, NLM_F_CREATE | NLM_F_REPLACE, header);
  const Mac mac = MacOf(host);
  if (family == AF_INET) request.Add(NDA_DST, Ip(host));
  if (family == AF_INET6) request.Add(NDA_DST, Ipv6Twin(Ip(host)).data(), sizeof(in6_addr));
  netlink.Send(request.Add(NDA_LLADDR, mac.data(), mac.size()), "adding a neighbour");
}

/// Lets translated packets of ::1 cross the link. The node gets no address for that, because an
/// address would announce itself, and change what resolvers prefer. False without IPv6.
bool AddRoutesOfIpv6Loopback(int nodes) try {
  NetlinkSocket netlink;
  const auto add = [&](const void* addresses, uint8_t prefix_length, uint8_t type) {
    rtmsg header = {};
    header.rtm_family = AF_INET6;
    header.rtm_dst_len = prefix_length;
    header.rtm_table = type == RTN_LOCAL ? RT_TABLE_LOCAL : RT_TABLE_MAIN;
    header.rtm_protocol = RTPROT_BOOT;
    header.rtm_type = type;
    NetlinkRequest request(RTM_NEWROUTE, kCreate, header);
    request.Add(RTA_DST, addresses, sizeof(in6_addr)).Add(RTA_OIF, uint32_t{kEthernet});
    netlink.Send(request, "adding a route");
  };
  add(Ipv6Twin(0).data(), 96, RTN_UNICAST);
  add(&in6addr_loopback, 128, RTN_LOCAL);  // The kernel looks for ::1 on the link of the packet.
  for (int node = 0; node < nodes; ++node) AddNeighbour(netlink, kEthernet, Host(node), AF_INET6);
  return true;
} catch (const std::system_error&) {
  return false;
}

/// Tells the bridge which port leads to the node. Otherwise it floods every port, and cut links
/// would count packets for other nodes.
void AddForwarding(NetlinkSocket& netlink, int node) {
  ndmsg header = {};
  header.ndm_family = AF_BRIDGE;
  header.ndm_ifindex = LocalNetwork::Port(node);
  header.ndm_state = NUD_NOARP;
  header.ndm_flags = NTF_MASTER;
  NetlinkRequest request(RTM_NEWNEIGH, NLM_F_CREATE | NLM_F_REPLACE, header);
  const Mac mac = MacOf(Host(node));
  request.Add(NDA_LLADDR, mac.data(), mac.size());
  netlink.Send(request, "adding a forwarding entry");
}

/// Writes a setting if it exists and may be written. Otherwise the network works without it.
void WriteSysctl(const std::string& name, const char* value) {
  std::ofstream("/proc/sys/net/" + name) << value;
}

}  // namespace

LocalNetwork::LocalNetwork(int nodes) {
  AddBridge(netlink_);  // fails if there is another cluster, which must stay
  try {
    Build(nodes);
  } catch (...) {
    Remove();
    throw;
  }
}

LocalNetwork::~LocalNetwork() { Remove(); }

void LocalNetwork::Build(int nodes) {
  for (const char* family : {"iptables", "ip6tables", "arptables"}) {
    WriteSysctl(std::string("bridge/bridge-nf-call-") + family, "0");
  }
  WriteSysctl("ipv4/tcp_congestion_control", "cubic");
  SetUp(netlink_, kLoopback);
  SetUp(netlink_, kBridge);
  AddAddress(netlink_, kBridge, kController);
  for (int node = 0; node < nodes; ++node) AddNode(node, nodes);
  nftables_.Create({"cut", "relayed"}, nodes * nodes);
  constexpr int kMostCountedNodes = 50;  // Each counter takes memory on every processor.
  if (nodes < 2 || nodes > kMostCountedNodes) return;
  std::vector<PortPair> links;
  for (int i = 0; i < nodes * nodes; ++i) links.push_back({Port(i / nodes), Port(i % nodes)});
  try {
    nftables_.CountLinks(links);
    counts_links_ = true;
  } catch (const std::system_error&) {  // an old kernel: faults have only their sums as evidence
  }
}

void LocalNetwork::AddNode(int node, int nodes) {
  namespaces_.push_back(MakeNetNamespace());
  AddVeth(netlink_, node, namespaces_.back().get());
  SetMaster(netlink_, Port(node), kBridge);
  SetUp(netlink_, Port(node));
  AddForwarding(netlink_, node);
  AddNeighbour(netlink_, kBridge, Host(node));

  const InNetNamespace inside(namespaces_.back().get());
  NetlinkSocket netlink;
  WriteSysctl("ipv4/tcp_congestion_control", "cubic");
  SetUp(netlink, kLoopback);
  SetUp(netlink, kEthernet);
  AddAddress(netlink, kEthernet, Host(node));
  AddRouteOnLink(netlink, INADDR_UNSPEC_GROUP, 4);  // multicast
  AddRouteOnLink(netlink, INADDR_BROADCAST, 32);
  AddRouteToNowhere(netlink);
  AddNeighbour(netlink, kEthernet, kController);
  for (int other = 0; other < nodes; ++other) {
    if (other != node) AddNeighbour(netlink, kEthernet, Host(other));
  }
}

void LocalNetwork::ShareLocalhost() {
  if (localhost_) return;
  const ScopedFd controller = CurrentNetNamespace();
  std::vector<LocalhostRouter::Place> places = {{controller.get(), Ip(kController)}};
  for (int node = 0; node < std::ssize(namespaces_); ++node) {
    const InNetNamespace inside(net_namespace(node));
    const bool ipv6 = AddRoutesOfIpv6Loopback(static_cast<int>(namespaces_.size()));
    places.push_back({net_namespace(node), Ip(Host(node)), ipv6});
  }
  try {
    localhost_ = std::make_unique<LocalhostRouter>(places);
  } catch (const std::system_error& error) {
    throw std::runtime_error(std::string("the nodes cannot share localhost: ") + error.what() +
                             ". `cleave doctor` says what the kernel needs");
  }
}

/// Routes into a black hole work whatever other faults do to the links.
void LocalNetwork::SetPower(int node, bool on) {
  if (on ? without_power_.erase(node) == 0 : !without_power_.insert(node).second) return;
  const InNetNamespace inside(net_namespace(node));
  NetlinkSocket netlink;
  for (int other = 0; other < std::ssize(namespaces_); ++other) {
    if (other == node) continue;
    rtmsg header = {};
    header.rtm_family = AF_INET;
    header.rtm_dst_len = 32;
    header.rtm_table = RT_TABLE_MAIN;
    header.rtm_protocol = RTPROT_BOOT;
    header.rtm_type = RTN_BLACKHOLE;
    NetlinkRequest request(on ? RTM_DELROUTE : RTM_NEWROUTE, on ? 0 : kCreate, header);
    netlink.Send(request.Add(RTA_DST, Ip(Host(other))), "changing a route");
  }
}

void LocalNetwork::Remove() {
  for (size_t node = 0; node <= namespaces_.size(); ++node) {
    const int index = node < namespaces_.size() ? Port(static_cast<int>(node)) : kBridge;
    NetlinkRequest request(RTM_DELLINK, 0, LinkHeader(index));
    try {
      netlink_.Send(request, "removing a link");
    } catch (const std::system_error&) {  // it was not made
    }
  }
  try {
    nftables_.Delete();
  } catch (const std::runtime_error&) {  // it was not made
  }
}

std::string LocalNetwork::Address(int node) { return "10.42.0." + std::to_string(Host(node)); }

std::string LocalNetwork::ControllerAddress() { return "10.42.0." + std::to_string(kController); }

int LocalNetwork::Port(int node) { return kBridge + 1 + node; }

bool LocalNetwork::IsFor(int node, std::span<const uint8_t> frame) {
  const Mac mac = MacOf(Host(node));
  return std::equal(mac.begin(), mac.end(), frame.begin());
}

void LocalNetwork::SetLinks(const std::string& set, std::span<const Link> links) {
  std::vector<PortPair> ports;
  for (const auto& [from, to] : links) ports.push_back({Port(from), Port(to)});
  nftables_.Replace(set, ports);
}

std::vector<Link> LocalNetwork::ListLinks(const std::string& set) const {
  std::vector<Link> links;
  for (const auto& [in, out] : nftables_.List(set)) links.emplace_back(in - Port(0), out - Port(0));
  std::sort(links.begin(), links.end());
  return links;
}

void LocalNetwork::Cut(std::span<const Link> links) {
  SetLinks("cut", links);
  if (relay_) relay_->Cut(links);
}

std::vector<Link> LocalNetwork::CutLinks() const { return ListLinks("cut"); }

uint64_t LocalNetwork::DroppedPackets() const { return nftables_.DroppedPackets("cut"); }

/// The kernel counts a packet as passed before the relay decides its fate.
std::map<Link, LinkTraffic> LocalNetwork::Traffic() const {
  std::map<Link, LinkTraffic> traffic;
  if (!counts_links_) return traffic;
  std::map<Link, uint64_t> lost = lost_in_relays_;
  if (relay_) relay_->AddLost(&lost);
  auto dropped = nftables_.CountedPackets("dropped");
  for (const auto& [ports, packets] : nftables_.CountedPackets("passed")) {
    const Link link = {ports.first - Port(0), ports.second - Port(0)};
    traffic[link] = {packets - std::min(packets, lost[link]), dropped[ports] + lost[link]};
  }
  return traffic;
}

}  // namespace cleave
