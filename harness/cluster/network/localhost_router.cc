// A server sees whatever was sent to loopback come from loopback, because many trust only that.
// If two nodes choose the same source port for a connection, NAT gives one of them another.
#include "harness/cluster/network/localhost_router.h"

#include <arpa/inet.h>
#include <poll.h>
#include <sys/eventfd.h>

#include <cstdio>
#include <fstream>

#include "harness/base/format.h"
#include "harness/cluster/network/net_namespace.h"
#include "harness/cluster/network/nftables.h"
#include "harness/cluster/network/socket_lookup.h"

namespace cleave {
namespace {

void EnableInNetNamespace(const std::string& setting) {
  std::ofstream file("/proc/sys/net/" + setting);
  if (!(file << "1" << std::flush)) ThrowErrno(Format("setting net/{}", setting));
}

/// TCP sizes its segments for loopback, and they must fit the link that they really take.
void GiveLoopbackTheMtuOfLinks() {
  constexpr uint32_t kMtuOfLinks = 1500;
  ifinfomsg loopback = {};
  loopback.ifi_index = 1;
  NetlinkRequest request(RTM_SETLINK, 0, loopback);
  NetlinkSocket().Send(request.Add(IFLA_MTU, kMtuOfLinks), "setting the MTU of loopback");
}

/// The kernel refuses a connection. A rule refuses a datagram, or else connection tracking would
/// keep its flow untranslated after the receiver has begun to listen.
uint32_t RouteToNobody(const NewFlow& flow) {
  return flow.udp ? FlowQueue::kRefused : FlowQueue::kUnchanged;
}

}  // namespace

struct LocalhostRouter::Member {
  uint32_t address = 0;
  FlowQueue queue;
  SocketLookup sockets;
  Nftables rules{"localhost"}, ipv6_rules{"localhost"};
  /// The latest flow that was led here, before NAT, by its sender's address, `udp` and `port`.
  std::map<std::tuple<uint32_t, bool, uint16_t>, NewFlow> dialled;

  const NewFlow* AsDialled(const NewFlow& flow) const {
    const auto found = dialled.find({flow.source, flow.udp, flow.port});
    return found == dialled.end() ? nullptr : &found->second;
  }
};

LocalhostRouter::LocalhostRouter(const std::vector<Place>& places)
    : stop_(Checked(eventfd(0, EFD_CLOEXEC), "eventfd")) {
  for (const Place& place : places) {
    const InNetNamespace inside(place.net_namespace);
    Member& member = *members_.emplace_back(std::make_unique<Member>());
    member.address = place.address;
    member.rules.CreateTranslation(place.address, places.front().address);
    if (place.ipv6) {
      try {
        member.ipv6_rules.CreateIpv6Translation(place.address);
      } catch (const std::system_error& error) {
        std::fprintf(stderr, "cleave: a node does not share ::1: %s\n", error.what());
      }
    }
    EnableInNetNamespace("ipv4/conf/all/route_localnet");
    // Otherwise a late packet is not translated.
    EnableInNetNamespace("netfilter/nf_conntrack_tcp_be_liberal");
    GiveLoopbackTheMtuOfLinks();
  }
  thread_ = std::thread([this] { Run(); });
}

LocalhostRouter::~LocalhostRouter() {
  eventfd_write(stop_.get(), 1);
  thread_.join();
}

void LocalhostRouter::Run() {
  std::vector<pollfd> waits;
  for (const auto& member : members_) waits.push_back({member->queue.fd(), POLLIN, 0});
  waits.push_back({stop_.get(), POLLIN, 0});
  while (waits.back().revents == 0) {
    if (poll(waits.data(), waits.size(), -1) < 0) continue;
    for (size_t i = 0; i < members_.size(); ++i) {
      if (waits[i].revents == 0) continue;
      Member& member = *members_[i];
      const auto packet = member.queue.Next();
      if (packet) member.queue.Decide(*packet, Route(member, *packet));
    }
  }
}

std::optional<uint32_t> LocalhostRouter::Route(Member& member, const FlowQueue::Waiting& packet) {
  try {
    if (packet.stage == FlowQueue::Waiting::kLeaves) return Leave(member, packet.flow);
    if (packet.stage == FlowQueue::Waiting::kArrives) return Arrive(member, packet.flow);
  } catch (const std::system_error& error) {
    std::fprintf(stderr, "cleave: a packet to localhost was lost: %s\n", error.what());
    return std::nullopt;
  }
  const NewFlow* dialled = member.AsDialled(packet.flow);
  return dialled != nullptr ? dialled->source : FlowQueue::kUnchanged;
}

std::optional<uint32_t> LocalhostRouter::Leave(Member& sender, const NewFlow& flow) {
  if (sender.sockets.Takes(flow)) return FlowQueue::kUnchanged;
  Member* receiver = nullptr;
  for (size_t i = 1; i < members_.size() && receiver == nullptr; ++i) {
    if (members_[i]->sockets.Takes(flow)) receiver = members_[i].get();
  }
  if (!flow.udp) {
    Member*& last = last_listeners_[{flow.destination, flow.port}];
    if (receiver != nullptr) last = receiver;
    receiver = last;
  }
  if (receiver == nullptr || receiver == &sender) return RouteToNobody(flow);
  if (!flow.ipv6) receiver->dialled[{sender.address, flow.udp, flow.port}] = flow;
  return receiver->address;
}

std::optional<uint32_t> LocalhostRouter::Arrive(Member& receiver, const NewFlow& flow) {
  if (const NewFlow* dialled = receiver.AsDialled(flow)) return dialled->destination;
  // The sender has dialled the node's own address.
  NewFlow local = flow;
  local.destination = htonl(INADDR_LOOPBACK);
  const bool of_peer = flow.source != members_.front()->address;
  const bool taken = receiver.sockets.Takes(flow);
  if (taken && of_peer) return FlowQueue::kUnchanged;
  if (receiver.sockets.Takes(local)) return local.destination;
  if (taken) return FlowQueue::kUnchanged;
  const std::optional<uint32_t> other = receiver.sockets.LoopbackAddressFor(flow);
  return other ? other : RouteToNobody(flow);
}

}  // namespace cleave
