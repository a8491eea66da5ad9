// The expressions of which the rules of Nftables consist.
#pragma once

#include <arpa/inet.h>
#include <linux/netfilter.h>
#include <linux/netfilter/nf_tables.h>

#include "harness/cluster/network/netlink.h"

namespace cleave {

/// Two calls of End close it.
inline NetlinkRequest& Expression(NetlinkRequest& rule, const char* name) {
  return rule.Begin(NFTA_LIST_ELEM).Add(NFTA_EXPR_NAME, name).Begin(NFTA_EXPR_DATA);
}

inline void LoadMeta(NetlinkRequest& rule, uint32_t key, uint32_t into = NFT_REG32_00) {
  Expression(rule, "meta").Add(NFTA_META_KEY, htonl(key)).Add(NFTA_META_DREG, htonl(into));
  rule.End().End();
}

inline void LoadFromHeader(NetlinkRequest& rule, uint32_t offset, uint32_t size,
                           uint32_t header = NFT_PAYLOAD_NETWORK_HEADER,
                           uint32_t into = NFT_REG32_00) {
  Expression(rule, "payload").Add(NFTA_PAYLOAD_BASE, htonl(header));
  rule.Add(NFTA_PAYLOAD_OFFSET, htonl(offset)).Add(NFTA_PAYLOAD_LEN, htonl(size));
  rule.Add(NFTA_PAYLOAD_DREG, htonl(into)).End().End();
}

inline void CompareLoaded(NetlinkRequest& rule, uint32_t relation, const void* value, size_t size) {
  Expression(rule, "cmp").Add(NFTA_CMP_SREG, htonl(NFT_REG32_00)).Add(NFTA_CMP_OP, htonl(relation));
  rule.Begin(NFTA_CMP_DATA).Add(NFTA_DATA_VALUE, value, size).End().End().End();
}

inline void LookUpLoaded(NetlinkRequest& rule, const std::string& set) {
  Expression(rule, "lookup").Add(NFTA_LOOKUP_SET, set).Add(NFTA_LOOKUP_SREG, htonl(NFT_REG32_00));
  rule.End().End();
}

inline NetlinkRequest EndRule(NetlinkRequest rule, uint32_t verdict, bool counted = true) {
  if (counted) Expression(rule, "counter").End().End();
  Expression(rule, "immediate").Add(NFTA_IMMEDIATE_DREG, htonl(NFT_REG_VERDICT));
  rule.Begin(NFTA_IMMEDIATE_DATA).Begin(NFTA_DATA_VERDICT).Add(NFTA_VERDICT_CODE, htonl(verdict));
  rule.End().End().End().End();
  return rule.End();
}

/// The value stays loaded.
template <class T>
void MatchMeta(NetlinkRequest& rule, uint32_t key, uint32_t relation, T value) {
  LoadMeta(rule, key);
  CompareLoaded(rule, relation, &value, sizeof value);
}

template <class T>
void MatchInHeader(NetlinkRequest& rule, uint32_t offset, T value) {
  LoadFromHeader(rule, offset, sizeof value);
  CompareLoaded(rule, NFT_CMP_EQ, &value, sizeof value);
}

}  // namespace cleave
