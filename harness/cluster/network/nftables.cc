// See nftables.h. The messages are those of <linux/netfilter/nf_tables.h>, whose numbers are
// big-endian.
#include "harness/cluster/network/nftables.h"

#include <arpa/inet.h>
#include <endian.h>
#include <linux/if_packet.h>
#include <linux/netfilter.h>
#include <linux/netfilter/nf_tables.h>
#include <linux/netfilter/nf_tables_compat.h>
#include <linux/netfilter/nfnetlink.h>

#include <algorithm>
#include <cstring>
#include <optional>

#include "harness/cluster/network/nftables_rule.h"

namespace cleave {
namespace {

/// A link takes 20 bytes. An attribute holds 64 KiB, and a socket's default buffer 208 KiB.
constexpr size_t kLinksPerMessage = 3000;
constexpr size_t kLinksPerTransaction = 3 * kLinksPerMessage;
constexpr uint32_t kBridgeForwardHook = 2;  // NF_BR_FORWARD, whose header clashes with glibc's

template <class T>
T AttributeAs(std::string_view bytes) {
  if (bytes.size() != sizeof(T)) ThrowErrno("an answer of nftables", EPROTO);
  T value;
  memcpy(&value, bytes.data(), sizeof value);
  return value;
}

}  // namespace

NetlinkRequest Nftables::TableMessage(uint16_t type, uint16_t flags) const {
  NetlinkRequest request(NFNL_SUBSYS_NFTABLES << 8 | type, flags,
                         nfgenmsg{family_, NFNETLINK_V0, 0});
  request.Add(NFTA_TABLE_NAME, table_);  // every kind of message names its table by attribute 1
  return request;
}

NetlinkRequest Nftables::ElementMessage(uint16_t type, uint16_t flags,
                                        const std::string& set) const {
  return TableMessage(type, flags).Add(NFTA_SET_ELEM_LIST_SET, set);
}

NetlinkRequest Nftables::NewElements(const std::string& set,
                                     std::span<const std::string> keys) const {
  NetlinkRequest request = ElementMessage(NFT_MSG_NEWSETELEM, NLM_F_CREATE, set);
  request.Begin(NFTA_SET_ELEM_LIST_ELEMENTS);
  for (const std::string& key : keys) {
    request.Begin(NFTA_LIST_ELEM).Begin(NFTA_SET_ELEM_KEY);
    request.Add(NFTA_DATA_VALUE, key.data(), key.size()).End().End();
  }
  return request.End();
}

NetlinkRequest Nftables::NewOwnedTable() const {
  return TableMessage(NFT_MSG_NEWTABLE, NLM_F_CREATE | NLM_F_EXCL)
      .Add(NFTA_TABLE_FLAGS, htonl(NFT_TABLE_F_OWNER));
}

NetlinkRequest Nftables::NewSet(const std::string& name, uint32_t id, size_t key,
                                uint32_t size) const {
  NetlinkRequest set = TableMessage(NFT_MSG_NEWSET, NLM_F_CREATE);
  set.Add(NFTA_SET_NAME, name).Add(NFTA_SET_ID, htonl(id)).Add(NFTA_SET_KEY_LEN, htonl(key));
  // A set without a size is rehashed in the background, and a dump may then miss elements.
  return set.Begin(NFTA_SET_DESC).Add(NFTA_SET_DESC_SIZE, htonl(size)).End();
}

NetlinkRequest Nftables::NewChain(const std::string& name, uint32_t hook, uint32_t priority,
                                  const char* type) const {
  NetlinkRequest chain = TableMessage(NFT_MSG_NEWCHAIN, NLM_F_CREATE);
  chain.Add(NFTA_CHAIN_NAME, name).Add(NFTA_CHAIN_TYPE, type).Begin(NFTA_CHAIN_HOOK);
  return chain.Add(NFTA_HOOK_HOOKNUM, htonl(hook)).Add(NFTA_HOOK_PRIORITY, htonl(priority)).End();
}

NetlinkRequest Nftables::BeginRule(const std::string& set) const {
  NetlinkRequest rule = TableMessage(NFT_MSG_NEWRULE, NLM_F_CREATE | NLM_F_APPEND);
  return rule.Add(NFTA_RULE_CHAIN, set).Begin(NFTA_RULE_EXPRESSIONS);
}

void Nftables::Commit(std::vector<NetlinkRequest> changes, const std::string& what) {
  const nfgenmsg batch = {AF_UNSPEC, NFNETLINK_V0, htons(NFNL_SUBSYS_NFTABLES)};
  changes.emplace(changes.begin(), NFNL_MSG_BATCH_BEGIN, 0, batch);
  changes.emplace_back(NFNL_MSG_BATCH_END, 0, batch);
  netlink_.Exchange(changes, "nftables: " + what);
}

void Nftables::Create(const std::vector<std::string>& sets, uint32_t most_links) {
  std::vector<NetlinkRequest> changes = {TableMessage(NFT_MSG_NEWTABLE, NLM_F_CREATE)};
  for (uint32_t i = 0; i < sets.size(); ++i) {
    NetlinkRequest rule = BeginRule(sets[i]);
    LoadMeta(rule, NFT_META_IIF);
    LoadMeta(rule, NFT_META_OIF, NFT_REG32_01);
    LookUpLoaded(rule, sets[i]);
    changes.push_back(NewSet(sets[i], i + 1, sizeof(PortPair), most_links));
    changes.push_back(NewChain(sets[i], kBridgeForwardHook, 2 * i + 1));
    changes.push_back(EndRule(rule, NF_DROP));
  }
  Commit(std::move(changes), "making a table of the bridge family");
}

/// The chain "dropped" comes just before that of the first set, and "passed" just after it.
void Nftables::CountLinks(std::span<const PortPair> links) {
  std::vector<NetlinkRequest> changes;
  for (const std::string set : {"dropped", "passed"}) {
    NetlinkRequest counters = NewSet(set, changes.size() + 1, sizeof(PortPair), links.size());
    counters.Begin(NFTA_SET_EXPR).Add(NFTA_EXPR_NAME, "counter").End();
    NetlinkRequest rule = BeginRule(set);
    LoadMeta(rule, NFT_META_IIF);
    LoadMeta(rule, NFT_META_OIF, NFT_REG32_01);
    if (set == "dropped") LookUpLoaded(rule, "cut");
    LookUpLoaded(rule, set);
    changes.push_back(counters);
    changes.push_back(NewChain(set, kBridgeForwardHook, set == "dropped" ? 0 : 2));
    changes.push_back(rule.End());
  }
  Commit(std::move(changes), "making the counters of links");
  for (const char* set : {"dropped", "passed"}) Replace(set, links);
}

std::map<std::pair<int, int>, uint64_t> Nftables::CountedPackets(const std::string& set) {
  NetlinkRequest request = ElementMessage(NFT_MSG_GETSETELEM, NLM_F_DUMP, set);
  std::map<std::pair<int, int>, uint64_t> packets;
  for (const std::string_view answer : netlink_.Exchange({&request, 1}, "listing " + set)) {
    for (const std::string_view element : NetlinkAttributes(
             answer.substr(sizeof(nfgenmsg)), {NFTA_SET_ELEM_LIST_ELEMENTS, NFTA_LIST_ELEM})) {
      const auto link = AttributeAs<PortPair>(
          NetlinkAttributes(element, {NFTA_SET_ELEM_KEY, NFTA_DATA_VALUE}).at(0));
      for (const std::string_view count :
           NetlinkAttributes(element, {NFTA_SET_ELEM_EXPR, NFTA_EXPR_DATA, NFTA_COUNTER_PACKETS})) {
        packets[{link.in, link.out}] = be64toh(AttributeAs<uint64_t>(count));
      }
    }
  }
  return packets;
}

void Nftables::CreateOnHost(uint32_t address_size) {
  constexpr int kPriority = -450;
  constexpr uint32_t kMostKeys = 8192, kPortType = 13, kLoopbackIndex = 1;
  family_ = address_size == 4 ? NFPROTO_IPV4 : NFPROTO_IPV6;
  const uint32_t type = address_size == 4 ? 7 : 8;  // by which `nft list` prints addresses
  std::vector<NetlinkRequest> changes = {NewOwnedTable()};
  for (const char* set : {"own", "cut", "relayed"}) {
    changes.push_back(
        NewSet(set, changes.size(), address_size, kMostKeys).Add(NFTA_SET_KEY_TYPE, htonl(type)));
  }
  for (const char* set : {"from_forward", "to_forward"}) {
    changes.push_back(NewSet(set, changes.size(), address_size + 4, kMostKeys)
                          .Add(NFTA_SET_KEY_TYPE, htonl(type << 6 | kPortType)));
  }
  changes.push_back(NewChain("cut", NF_INET_PRE_ROUTING, kPriority));
  changes.push_back(NewChain("relayed", NF_INET_PRE_ROUTING, kPriority + 1));
  changes.push_back(NewChain("to_forward", NF_INET_LOCAL_OUT, kPriority));
  for (const char* chain : {"cut", "relayed"}) {
    NetlinkRequest local = BeginRule(chain), discovery = local;
    LoadMeta(local, NFT_META_IIF);
    CompareLoaded(local, NFT_CMP_EQ, &kLoopbackIndex, sizeof kLoopbackIndex);
    changes.push_back(EndRule(local, NF_ACCEPT, false));
    if (family_ != NFPROTO_IPV6) continue;
    // Without neighbour discovery, a one-way cut would cut both ways. Ping has lower types.
    const uint8_t icmp = IPPROTO_ICMPV6, first_type = 130;
    LoadMeta(discovery, NFT_META_L4PROTO);
    CompareLoaded(discovery, NFT_CMP_EQ, &icmp, sizeof icmp);
    LoadFromHeader(discovery, 0, 1, NFT_PAYLOAD_TRANSPORT_HEADER);
    CompareLoaded(discovery, NFT_CMP_GTE, &first_type, sizeof first_type);
    changes.push_back(EndRule(discovery, NF_ACCEPT, false));
  }
  changes.push_back(EndRule(MatchArrivals("cut", false), NF_DROP));
  // Any machine multicasts now and then, so this proves no effect on the store.
  changes.push_back(EndRule(MatchArrivals("cut", true), NF_DROP, false));
  changes.push_back(EndRule(MatchForward("cut", true), NF_DROP));
  changes.push_back(EndRule(MatchForward("to_forward", false), NF_DROP));
  Commit(std::move(changes), "making a table");
}

/// It spares what the host only routes for a peer.
NetlinkRequest Nftables::MatchArrivals(const std::string& set, bool multicast) const {
  NetlinkRequest rule = BeginRule(set);
  const uint32_t size = family_ == NFPROTO_IPV4 ? 4 : 16, source = size == 4 ? 12 : 8;
  if (multicast) {
    const uint8_t to_host = PACKET_HOST;
    LoadMeta(rule, NFT_META_PKTTYPE);
    CompareLoaded(rule, NFT_CMP_NEQ, &to_host, sizeof to_host);
  } else {
    LoadFromHeader(rule, source + size, size);
    LookUpLoaded(rule, "own");
  }
  LoadFromHeader(rule, source, size);
  LookUpLoaded(rule, set);
  return rule;
}

NetlinkRequest Nftables::MatchForward(const std::string& chain, bool arrives) const {
  NetlinkRequest rule = BeginRule(chain);
  const uint32_t size = family_ == NFPROTO_IPV4 ? 4 : 16, source = size == 4 ? 12 : 8;
  LoadFromHeader(rule, arrives ? source : source + size, size);
  LoadFromHeader(rule, arrives ? 0 : 2, 2, NFT_PAYLOAD_TRANSPORT_HEADER, NFT_REG32_00 + size / 4);
  LookUpLoaded(rule, arrives ? "from_forward" : "to_forward");
  return rule;
}

void Nftables::QueueArrivals(uint16_t queue) {
  CommitQueueing({MatchArrivals("relayed", false)}, queue);
}

/// A kernel may have the target of iptables, the expression of nftables, or both.
void Nftables::CommitQueueing(std::vector<NetlinkRequest> rules, uint16_t queue) {
  std::vector<NetlinkRequest> native = rules;
  const uint16_t padded[4] = {queue}, number = htons(queue);
  for (NetlinkRequest& rule : rules) {
    Expression(rule, "target").Add(NFTA_TARGET_NAME, "NFQUEUE").Add(NFTA_TARGET_REV, uint32_t{0});
    rule.Add(NFTA_TARGET_INFO, padded, sizeof padded).End().End().End();
  }
  for (NetlinkRequest& rule : native) {
    Expression(rule, "queue").Add(NFTA_QUEUE_NUM, &number, sizeof number).End().End().End();
  }
  try {
    Commit(std::move(rules), "queueing packets");
  } catch (const std::system_error&) {
    Commit(std::move(native), "queueing packets");
  }
}

/// What this table accepts, the host's other tables may still drop.
void Nftables::CreatePortFilter(std::span<const std::string> admitted) {
  constexpr uint32_t kPortType = 13, kMostPorts = 1024, kLoopbackIndex = 1;
  const std::string name = "ports";
  family_ = NFPROTO_INET;
  std::vector<NetlinkRequest> changes = {NewOwnedTable(), NewChain(name, NF_INET_LOCAL_IN, 0)};
  changes.push_back(NewSet(name, 1, 2, kMostPorts).Add(NFTA_SET_KEY_TYPE, htonl(kPortType)));
  const auto match = [&](uint32_t key, auto value) {
    NetlinkRequest rule = BeginRule(name);
    LoadMeta(rule, key);
    CompareLoaded(rule, NFT_CMP_EQ, &value, sizeof value);
    return rule;
  };
  changes.push_back(EndRule(match(NFT_META_IIF, kLoopbackIndex), NF_ACCEPT));
  for (const std::string& address : admitted) {
    const uint8_t family = address.size() == 4 ? NFPROTO_IPV4 : NFPROTO_IPV6;
    NetlinkRequest rule = match(NFT_META_NFPROTO, family);
    LoadFromHeader(rule, address.size() == 4 ? 12 : 8, address.size());
    CompareLoaded(rule, NFT_CMP_EQ, address.data(), address.size());
    changes.push_back(EndRule(rule, NF_ACCEPT));
  }
  for (const uint8_t protocol : {IPPROTO_TCP, IPPROTO_UDP}) {
    NetlinkRequest rule = match(NFT_META_L4PROTO, protocol);
    LoadFromHeader(rule, 2, 2, NFT_PAYLOAD_TRANSPORT_HEADER);
    LookUpLoaded(rule, name);
    changes.push_back(EndRule(rule, NF_DROP));
  }
  Commit(std::move(changes), "making a table");
}

bool Nftables::Exists() {
  NetlinkRequest request = TableMessage(NFT_MSG_GETTABLE);
  try {
    return !netlink_.Exchange({&request, 1}, "looking for the table").empty();
  } catch (const std::system_error&) {
    return false;
  }
}

void Nftables::Delete() { Commit({TableMessage(NFT_MSG_DELTABLE)}, "deleting the table"); }

void Nftables::Replace(const std::string& set, std::span<const PortPair> links) {
  std::vector<std::string> keys;
  for (const PortPair& link : links) {
    keys.emplace_back(reinterpret_cast<const char*>(&link), sizeof link);
  }
  ReplaceKeys(set, keys);
}

void Nftables::ReplaceKeys(const std::string& set, std::span<const std::string> keys) {
  const std::string what = "changing the set " + set;
  // A deletion without elements flushes the set.
  std::vector<NetlinkRequest> changes = {ElementMessage(NFT_MSG_DELSETELEM, 0, set)};
  for (size_t at = 0; at < keys.size(); at += kLinksPerMessage) {
    if (at > 0 && at % kLinksPerTransaction == 0) Commit(std::exchange(changes, {}), what);
    const size_t count = std::min(kLinksPerMessage, keys.size() - at);
    changes.push_back(NewElements(set, keys.subspan(at, count)));
  }
  Commit(std::move(changes), what);
}

std::vector<PortPair> Nftables::List(const std::string& set) {
  std::vector<PortPair> links;
  for (const std::string& key : ListKeys(set)) links.push_back(AttributeAs<PortPair>(key));
  return links;
}

std::vector<std::string> Nftables::ListKeys(const std::string& set) {
  NetlinkRequest request = ElementMessage(NFT_MSG_GETSETELEM, NLM_F_DUMP, set);
  std::vector<std::string> keys;
  for (const std::string_view answer : netlink_.Exchange({&request, 1}, "listing " + set)) {
    for (const std::string_view key : NetlinkAttributes(
             answer.substr(sizeof(nfgenmsg)),
             {NFTA_SET_ELEM_LIST_ELEMENTS, NFTA_LIST_ELEM, NFTA_SET_ELEM_KEY, NFTA_DATA_VALUE})) {
      keys.emplace_back(key);
    }
  }
  return keys;
}

uint64_t Nftables::DroppedPackets(const std::string& set) {
  NetlinkRequest request = TableMessage(NFT_MSG_GETRULE, NLM_F_DUMP).Add(NFTA_RULE_CHAIN, set);
  std::optional<uint64_t> sum;
  for (const std::string_view rule : netlink_.Exchange({&request, 1}, "listing rules")) {
    for (const std::string_view expression : NetlinkAttributes(
             rule.substr(sizeof(nfgenmsg)), {NFTA_RULE_EXPRESSIONS, NFTA_LIST_ELEM})) {
      if (!NetlinkAttributes(expression, {NFTA_EXPR_NAME}).at(0).starts_with("counter")) continue;
      const auto count = NetlinkAttributes(expression, {NFTA_EXPR_DATA, NFTA_COUNTER_PACKETS});
      sum = sum.value_or(0) + be64toh(AttributeAs<uint64_t>(count.at(0)));
    }
  }
  if (sum) return *sum;
  ThrowErrno("the kernel lists no counter of the set " + set, ENOENT);
}

}  // namespace cleave
