// See nftables.h. The messages are those of <linux/netfilter/nf_tables.h>, whose numbers are
// big-endian.
#include "harness/cluster/nftables.h"

#include <arpa/inet.h>
#include <endian.h>
#include <linux/netfilter.h>
#include <linux/netfilter/nf_tables.h>
#include <linux/netfilter/nfnetlink.h>

#include <algorithm>
#include <cstring>

namespace cleave {
namespace {

/// A link takes 20 bytes. An attribute holds 64 KiB, and a socket's default buffer 208 KiB.
constexpr size_t kLinksPerMessage = 3000;
constexpr size_t kLinksPerTransaction = 3 * kLinksPerMessage;
constexpr uint32_t kBridgeForwardHook = 2;  // NF_BR_FORWARD, whose header clashes with glibc's

NetlinkRequest TableMessage(uint16_t type, uint16_t flags = 0) {
  NetlinkRequest request(NFNL_SUBSYS_NFTABLES << 8 | type, flags,
                         nfgenmsg{NFPROTO_BRIDGE, NFNETLINK_V0, 0});
  request.Add(NFTA_TABLE_NAME, "cleave");  // every kind of message names its table by attribute 1
  return request;
}

NetlinkRequest ElementMessage(uint16_t type, uint16_t flags, const std::string& set) {
  return TableMessage(type, flags).Add(NFTA_SET_ELEM_LIST_SET, set);
}

NetlinkRequest DropRule(const std::string& set) {
  NetlinkRequest rule = TableMessage(NFT_MSG_NEWRULE, NLM_F_CREATE | NLM_F_APPEND);
  const auto expression = [&rule](const char* name) -> NetlinkRequest& {
    return rule.Begin(NFTA_LIST_ELEM).Add(NFTA_EXPR_NAME, name).Begin(NFTA_EXPR_DATA);
  };
  const auto load = [&](uint32_t key, uint32_t into) {
    expression("meta").Add(NFTA_META_KEY, htonl(key)).Add(NFTA_META_DREG, htonl(into)).End().End();
  };
  rule.Add(NFTA_RULE_CHAIN, set).Begin(NFTA_RULE_EXPRESSIONS);
  load(NFT_META_IIF, NFT_REG32_00);
  load(NFT_META_OIF, NFT_REG32_01);
  expression("lookup").Add(NFTA_LOOKUP_SET, set).Add(NFTA_LOOKUP_SREG, htonl(NFT_REG32_00));
  rule.End().End();
  expression("counter").End().End();
  expression("immediate").Add(NFTA_IMMEDIATE_DREG, htonl(NFT_REG_VERDICT));
  rule.Begin(NFTA_IMMEDIATE_DATA).Begin(NFTA_DATA_VERDICT).Add(NFTA_VERDICT_CODE, htonl(NF_DROP));
  rule.End().End().End().End();
  return rule.End();
}

NetlinkRequest NewElements(const std::string& set, std::span<const PortPair> links) {
  NetlinkRequest request = ElementMessage(NFT_MSG_NEWSETELEM, NLM_F_CREATE, set);
  request.Begin(NFTA_SET_ELEM_LIST_ELEMENTS);
  for (const PortPair& link : links) {
    request.Begin(NFTA_LIST_ELEM).Begin(NFTA_SET_ELEM_KEY);
    request.Add(NFTA_DATA_VALUE, &link, sizeof link).End().End();
  }
  return request.End();
}

template <class T>
T AttributeAs(std::string_view bytes) {
  if (bytes.size() != sizeof(T)) ThrowErrno("an answer of nftables", EPROTO);
  T value;
  memcpy(&value, bytes.data(), sizeof value);
  return value;
}

}  // namespace

void Nftables::Commit(std::vector<NetlinkRequest> changes, const std::string& what) {
  const nfgenmsg batch = {AF_UNSPEC, NFNETLINK_V0, htons(NFNL_SUBSYS_NFTABLES)};
  changes.emplace(changes.begin(), NFNL_MSG_BATCH_BEGIN, 0, batch);
  changes.emplace_back(NFNL_MSG_BATCH_END, 0, batch);
  netlink_.Exchange(changes, "nftables: " + what);
}

void Nftables::Create(const std::vector<std::string>& sets, uint32_t most_links) {
  std::vector<NetlinkRequest> changes = {TableMessage(NFT_MSG_NEWTABLE, NLM_F_CREATE)};
  for (uint32_t i = 0; i < sets.size(); ++i) {
    NetlinkRequest set = TableMessage(NFT_MSG_NEWSET, NLM_F_CREATE);
    set.Add(NFTA_SET_NAME, sets[i]).Add(NFTA_SET_ID, htonl(i + 1));
    set.Add(NFTA_SET_KEY_LEN, htonl(sizeof(PortPair)));
    // A set without a size is rehashed in the background, and a dump may then miss elements.
    set.Begin(NFTA_SET_DESC).Add(NFTA_SET_DESC_SIZE, htonl(most_links)).End();
    NetlinkRequest chain = TableMessage(NFT_MSG_NEWCHAIN, NLM_F_CREATE);
    chain.Add(NFTA_CHAIN_NAME, sets[i]).Add(NFTA_CHAIN_TYPE, "filter").Begin(NFTA_CHAIN_HOOK);
    chain.Add(NFTA_HOOK_HOOKNUM, htonl(kBridgeForwardHook)).Add(NFTA_HOOK_PRIORITY, htonl(i)).End();
    changes.insert(changes.end(), {set, chain, DropRule(sets[i])});
  }
  Commit(std::move(changes), "making a table of the bridge family");
}

void Nftables::Delete() { Commit({TableMessage(NFT_MSG_DELTABLE)}, "deleting the table"); }

void Nftables::Replace(const std::string& set, std::span<const PortPair> links) {
  const std::string what = "changing the set " + set;
  // A deletion without elements flushes the set.
  std::vector<NetlinkRequest> changes = {ElementMessage(NFT_MSG_DELSETELEM, 0, set)};
  for (size_t at = 0; at < links.size(); at += kLinksPerMessage) {
    if (at > 0 && at % kLinksPerTransaction == 0) Commit(std::exchange(changes, {}), what);
    const size_t count = std::min(kLinksPerMessage, links.size() - at);
    changes.push_back(NewElements(set, links.subspan(at, count)));
  }
  Commit(std::move(changes), what);
}

std::vector<PortPair> Nftables::List(const std::string& set) {
  NetlinkRequest request = ElementMessage(NFT_MSG_GETSETELEM, NLM_F_DUMP, set);
  std::vector<PortPair> links;
  for (const std::string_view answer : netlink_.Exchange({&request, 1}, "listing " + set)) {
    for (const std::string_view key : NetlinkAttributes(
             answer.substr(sizeof(nfgenmsg)),
             {NFTA_SET_ELEM_LIST_ELEMENTS, NFTA_LIST_ELEM, NFTA_SET_ELEM_KEY, NFTA_DATA_VALUE})) {
      links.push_back(AttributeAs<PortPair>(key));
    }
  }
  return links;
}

uint64_t Nftables::DroppedPackets(const std::string& set) {
  NetlinkRequest request = TableMessage(NFT_MSG_GETRULE, NLM_F_DUMP).Add(NFTA_RULE_CHAIN, set);
  for (const std::string_view rule : netlink_.Exchange({&request, 1}, "listing rules")) {
    for (const std::string_view expression : NetlinkAttributes(
             rule.substr(sizeof(nfgenmsg)), {NFTA_RULE_EXPRESSIONS, NFTA_LIST_ELEM})) {
      if (!NetlinkAttributes(expression, {NFTA_EXPR_NAME}).at(0).starts_with("counter")) continue;
      return be64toh(AttributeAs<uint64_t>(
          NetlinkAttributes(expression, {NFTA_EXPR_DATA, NFTA_COUNTER_PACKETS}).at(0)));
    }
  }
  ThrowErrno("the kernel lists no counter of the set " + set, ENOENT);
}

}  // namespace cleave
