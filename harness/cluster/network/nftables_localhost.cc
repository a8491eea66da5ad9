// The tables of NAT by which nodes share localhost: see localhost_router.h. A further table
// refuses what a node sends to any place outside the run.
#include <linux/netfilter/nf_conntrack_common.h>

#include "harness/cluster/network/flow_queue.h"
#include "harness/cluster/network/nftables.h"
#include "harness/cluster/network/nftables_rule.h"

namespace cleave {
namespace {

/// Priorities of chains. A queued packet goes on with the next chain.
constexpr int kAfterTracking = -150, kAfterQueue = -120, kDestinationNat = -100, kSourceNat = 100;
constexpr uint32_t kIndexOfLoopback = 1;

void MatchLoadedBit(NetlinkRequest& rule, uint32_t bit, bool set) {
  const uint32_t none = 0, loaded = htonl(NFT_REG32_00);
  Expression(rule, "bitwise").Add(NFTA_BITWISE_SREG, loaded).Add(NFTA_BITWISE_DREG, loaded);
  rule.Add(NFTA_BITWISE_LEN, htonl(sizeof bit));
  rule.Begin(NFTA_BITWISE_MASK).Add(NFTA_DATA_VALUE, bit).End();
  rule.Begin(NFTA_BITWISE_XOR).Add(NFTA_DATA_VALUE, none).End().End().End();
  CompareLoaded(rule, set ? NFT_CMP_NEQ : NFT_CMP_EQ, &none, sizeof none);
}

/// Matches by one bit of what connection tracking knows.
void MatchTracking(NetlinkRequest& rule, uint32_t key, uint32_t bit, bool set) {
  Expression(rule, "ct").Add(NFTA_CT_KEY, htonl(key)).Add(NFTA_CT_DREG, htonl(NFT_REG32_00));
  MatchLoadedBit(rule.End().End(), bit, set);
}

/// Peers know a datagram's sender by its port. If the first datagrams of a flow meet, NAT would
/// give the second one another port. With the port fixed, the kernel joins the two instead.
NetlinkRequest TranslateToLoaded(NetlinkRequest rule, uint32_t kind, uint8_t protocol,
                                 uint32_t family = NFPROTO_IPV4) {
  const bool keeps_port = kind == NFT_NAT_SNAT && protocol == IPPROTO_UDP;
  if (keeps_port) LoadFromHeader(rule, 0, 2, NFT_PAYLOAD_TRANSPORT_HEADER, NFT_REG32_04);
  Expression(rule, "nat").Add(NFTA_NAT_TYPE, htonl(kind)).Add(NFTA_NAT_FAMILY, htonl(family));
  if (keeps_port) rule.Add(NFTA_NAT_REG_PROTO_MIN, htonl(NFT_REG32_04));
  return rule.Add(NFTA_NAT_REG_ADDR_MIN, htonl(NFT_REG32_00)).End().End().End();
}

template <class Address>
void LoadAddress(NetlinkRequest& rule, const Address& address) {
  Expression(rule, "immediate").Add(NFTA_IMMEDIATE_DREG, htonl(NFT_REG32_00));
  rule.Begin(NFTA_IMMEDIATE_DATA).Add(NFTA_DATA_VALUE, &address, sizeof address).End().End().End();
}

template <class Address>
NetlinkRequest TranslateTo(NetlinkRequest rule, uint32_t kind, uint8_t protocol,
                           const Address& address) {
  LoadAddress(rule, address);
  return TranslateToLoaded(std::move(rule), kind, protocol,
                           sizeof address == 4 ? NFPROTO_IPV4 : NFPROTO_IPV6);
}

}  // namespace

std::array<uint32_t, 4> Ipv6Twin(uint32_t address) { return {htonl(0xfd42'0000), 0, 0, address}; }

void Nftables::RefuseMarked(const std::string& chain, uint32_t hook) {
  NetlinkRequest marked = BeginRule(chain);
  MatchMeta(marked, NFT_META_MARK, NFT_CMP_EQ, FlowQueue::kRefused);
  NetlinkRequest refusal = marked;
  const uint8_t port_unreachable = family_ == NFPROTO_IPV4 ? 3 : 4;
  Expression(refusal, "reject").Add(NFTA_REJECT_TYPE, htonl(NFT_REJECT_ICMP_UNREACH));
  refusal.Add8(NFTA_REJECT_ICMP_CODE, port_unreachable).End().End().End();
  try {
    Commit({NewChain(chain, hook, kAfterQueue), refusal}, "refusing datagrams");
  } catch (const std::system_error&) {  // The kernel lacks that module.
    Commit({NewChain(chain, hook, kAfterQueue), EndRule(marked, NF_DROP)}, "dropping datagrams");
  }
}

/// TCP would repeat a dropped packet, so it gets a reset. Any other sender gets an error at once.
void Nftables::CreateDeadEnd(uint32_t gateway) {
  constexpr uint32_t kDestination = 16, kAfterNat = 0;
  family_ = NFPROTO_IPV4;
  NetlinkRequest leaves = BeginRule("refuse");
  Expression(leaves, "rt").Add(NFTA_RT_KEY, htonl(NFT_RT_NEXTHOP4));
  leaves.Add(NFTA_RT_DREG, htonl(NFT_REG32_00)).End().End();
  CompareLoaded(leaves, NFT_CMP_EQ, &gateway, sizeof gateway);
  LoadFromHeader(leaves, kDestination, sizeof gateway);
  CompareLoaded(leaves, NFT_CMP_NEQ, &gateway, sizeof gateway);
  NetlinkRequest reset = leaves;
  MatchMeta(reset, NFT_META_L4PROTO, NFT_CMP_EQ, uint8_t{IPPROTO_TCP});
  Expression(reset, "reject").Add(NFTA_REJECT_TYPE, htonl(NFT_REJECT_TCP_RST)).End().End().End();
  Commit({TableMessage(NFT_MSG_NEWTABLE, NLM_F_CREATE),
          NewChain("refuse", NF_INET_LOCAL_OUT, kAfterNat), reset, EndRule(leaves, NF_DROP)},
         "refusing the packets of the default route");
}

/// The gate comes before the queue of LocalhostRouter, which then finds the gate's listener.
void Nftables::CreateGate(bool ipv6, uint16_t queue, uint32_t spared) {
  constexpr uint32_t kWordOfFlags = 12, kSyn = 0x0002'0000, kAck = 0x0010'0000;
  family_ = ipv6 ? NFPROTO_IPV6 : NFPROTO_IPV4;
  NetlinkRequest rule = BeginRule("gate");
  MatchMeta(rule, NFT_META_L4PROTO, NFT_CMP_EQ, uint8_t{IPPROTO_TCP});
  for (const uint32_t flag : {kSyn, kAck}) {
    LoadFromHeader(rule, kWordOfFlags, sizeof flag, NFT_PAYLOAD_TRANSPORT_HEADER);
    MatchLoadedBit(rule, htonl(flag), flag == kSyn);
  }
  MatchMeta(rule, NFT_META_MARK, NFT_CMP_NEQ, spared);
  Commit({NewOwnedTable(), NewChain("gate", NF_INET_LOCAL_OUT, kAfterTracking - 1)},
         "making a table for new connections");
  CommitQueueing({rule}, queue);
}

void Nftables::DivertMarked(uint32_t address) {
  NetlinkRequest rule = BeginRule("divert");
  MatchMeta(rule, NFT_META_MARK, NFT_CMP_EQ, address);
  Commit({NewChain("divert", NF_INET_LOCAL_OUT, kDestinationNat, "nat"),
          TranslateToLoaded(rule, NFT_NAT_DNAT, IPPROTO_TCP)},
         "making a chain for NAT");
}

void Nftables::CreateTranslation(uint32_t own, uint32_t controller) {
  constexpr uint32_t kSource = 12, kDestination = 16;
  constexpr uint8_t kLoopbackNet = IN_LOOPBACKNET, kTcp = IPPROTO_TCP, kUdp = IPPROTO_UDP;
  family_ = NFPROTO_IPV4;
  std::vector<NetlinkRequest> changes = {NewOwnedTable()}, queueing;
  const auto to = [&](const std::string& chain, uint8_t protocol, auto destination) {
    NetlinkRequest rule = BeginRule(chain);
    MatchMeta(rule, NFT_META_L4PROTO, NFT_CMP_EQ, protocol);
    MatchInHeader(rule, kDestination, destination);
    if (!chain.ends_with("leave")) MatchMeta(rule, NFT_META_IIF, NFT_CMP_NEQ, kIndexOfLoopback);
    return rule;
  };
  const auto translate = [&](const std::string& chain, uint32_t hook, uint32_t kind,
                             auto destination, std::initializer_list<uint8_t> protocols) {
    const int priority = kind == NFT_NAT_DNAT ? kDestinationNat : kSourceNat;
    changes.push_back(NewChain("ask_" + chain, hook, kAfterTracking));
    changes.push_back(NewChain(chain, hook, priority, "nat"));
    for (const uint8_t protocol : protocols) {
      queueing.push_back(to("ask_" + chain, protocol, destination));
      MatchTracking(queueing.back(), NFT_CT_STATUS, IPS_CONFIRMED, false);
      NetlinkRequest marked = to(chain, protocol, destination);
      MatchMeta(marked, NFT_META_MARK, NFT_CMP_NEQ, uint32_t{0});
      changes.push_back(TranslateToLoaded(marked, kind, protocol));
    }
  };
  translate("leave", NF_INET_LOCAL_OUT, NFT_NAT_DNAT, kLoopbackNet, {kTcp, kUdp});
  changes.push_back(NewChain("send", NF_INET_POST_ROUTING, kSourceNat, "nat"));
  for (const uint8_t protocol : {kTcp, kUdp}) {
    NetlinkRequest sent = BeginRule("send");
    MatchMeta(sent, NFT_META_L4PROTO, NFT_CMP_EQ, protocol);
    MatchMeta(sent, NFT_META_OIF, NFT_CMP_NEQ, kIndexOfLoopback);
    MatchInHeader(sent, kSource, kLoopbackNet);
    changes.push_back(TranslateTo(sent, NFT_NAT_SNAT, protocol, own));
  }
  if (own != controller) {
    translate("arrive", NF_INET_PRE_ROUTING, NFT_NAT_DNAT, own, {kTcp, kUdp});
    translate("deliver", NF_INET_LOCAL_IN, NFT_NAT_SNAT, kLoopbackNet, {kUdp});
    NetlinkRequest client = to("deliver", kTcp, kLoopbackNet), stray = to("ask_arrive", kTcp, own);
    NetlinkRequest peer = client;
    MatchInHeader(client, kSource, controller);
    changes.push_back(TranslateTo(client, NFT_NAT_SNAT, kTcp, htonl(INADDR_LOOPBACK)));
    // A peer may have bound another address of loopback. The many clients are spared the queue.
    NetlinkRequest& asked = queueing.emplace_back(to("ask_deliver", kTcp, kLoopbackNet));
    MatchTracking(asked, NFT_CT_STATUS, IPS_CONFIRMED, false);
    LoadFromHeader(asked, kSource, sizeof controller);
    CompareLoaded(asked, NFT_CMP_NEQ, &controller, sizeof controller);
    MatchMeta(peer, NFT_META_MARK, NFT_CMP_NEQ, uint32_t{0});
    changes.push_back(TranslateToLoaded(peer, NFT_NAT_SNAT, kTcp));
    // NAT skips an invalid packet. It would find no socket, and reset its connection.
    MatchTracking(stray, NFT_CT_STATE, NF_CT_STATE_INVALID_BIT, true);
    changes.push_back(EndRule(stray, NF_DROP));
  }
  Commit(std::move(changes), "making a table for NAT");
  RefuseMarked("refuse_leave", NF_INET_LOCAL_OUT);
  RefuseMarked("refuse_arrive", NF_INET_PRE_ROUTING);
  CommitQueueing(std::move(queueing), FlowQueue::kNumber);
}

/// IPv6 has only one address on loopback, so the receiver needs no queue.
void Nftables::CreateIpv6Translation(uint32_t own) {
  constexpr uint32_t kSource = 8, kDestination = 24;
  family_ = NFPROTO_IPV6;
  std::vector<NetlinkRequest> queueing;
  std::vector<NetlinkRequest> changes = {
      NewOwnedTable(),
      NewChain("ask_leave", NF_INET_LOCAL_OUT, kAfterTracking),
      NewChain("leave", NF_INET_LOCAL_OUT, kDestinationNat, "nat"),
      NewChain("send", NF_INET_POST_ROUTING, kSourceNat, "nat"),
      NewChain("arrive", NF_INET_PRE_ROUTING, kDestinationNat, "nat"),
      NewChain("deliver", NF_INET_LOCAL_IN, kSourceNat, "nat")};
  for (const uint8_t protocol : {IPPROTO_TCP, IPPROTO_UDP}) {
    const auto with = [&](const char* chain, uint32_t field, const auto& address) {
      NetlinkRequest rule = BeginRule(chain);
      MatchMeta(rule, NFT_META_L4PROTO, NFT_CMP_EQ, protocol);
      MatchInHeader(rule, field, address);
      return rule;
    };
    queueing.push_back(with("ask_leave", kDestination, in6addr_loopback));
    MatchTracking(queueing.back(), NFT_CT_STATUS, IPS_CONFIRMED, false);
    NetlinkRequest leaves = with("leave", kDestination, in6addr_loopback);
    MatchMeta(leaves, NFT_META_MARK, NFT_CMP_NEQ, FlowQueue::kUnchanged);
    LoadAddress(leaves, Ipv6Twin(0));
    LoadMeta(leaves, NFT_META_MARK, NFT_REG32_03);
    changes.push_back(TranslateToLoaded(leaves, NFT_NAT_DNAT, protocol, NFPROTO_IPV6));
    const uint32_t any_twin = Ipv6Twin(0).front();
    changes.push_back(
        TranslateTo(with("send", kDestination, any_twin), NFT_NAT_SNAT, protocol, Ipv6Twin(own)));
    changes.push_back(TranslateTo(with("arrive", kDestination, any_twin), NFT_NAT_DNAT, protocol,
                                  in6addr_loopback));
    changes.push_back(
        TranslateTo(with("deliver", kSource, any_twin), NFT_NAT_SNAT, protocol, in6addr_loopback));
  }
  Commit(std::move(changes), "making a table for NAT");
  RefuseMarked("refuse_leave", NF_INET_LOCAL_OUT);
  CommitQueueing(std::move(queueing), FlowQueue::kNumber);
}

}  // namespace cleave
