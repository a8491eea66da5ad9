// The certain part of the order of each key's versions: chains of versions that follow each other
// with no other version in between.
//
// Under serializability and (parallel) snapshot isolation, a transaction that reads a version and
// writes the key replaces exactly that version. With another version in between, the transaction
// would have to come both before and after the writer of that version. (This is not so under prefix
// consistency.) Lists show their order besides. Only the order of a key's chains remains open.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <utility>
#include <vector>

#include "checkers/transactions/registers/assumed_orders.h"
#include "checkers/transactions/registers/isolation_history.h"

namespace cleave {

class VersionChains {
 public:
  /// `replacing`: assume that a transaction which reads a version and then writes the key replaces
  /// exactly that version. Otherwise only known version orders form chains. O(reads + writes).
  VersionChains(const IsolationHistory& history, bool replacing);

  struct Chain {
    uint32_t first, last;  // versions
    uint32_t key;
  };
  /// Chains that begin with a key's initial version come first: chain k is that of key k.
  std::span<const Chain> chains() const { return chains_; }
  /// The other chains of a key.
  std::span<const uint32_t> ChainsOf(uint32_t key) const {
    return std::span(by_key_).subspan(key_begin_[key], key_begin_[key + 1] - key_begin_[key]);
  }

  /// The version of a key that a transaction wrote; UINT32_MAX if it wrote none.
  uint32_t VersionOf(uint32_t transaction, uint32_t key) const;
  /// The transaction that wrote a version.
  uint32_t owner(uint32_t version) const { return owner_[version]; }
  uint32_t key(uint32_t version) const { return key_[version]; }
  /// The version that replaced this one; UINT32_MAX at the end of a chain.
  uint32_t next(uint32_t version) const { return next_[version]; }
  /// The chain that a version is in; UINT32_MAX for versions that replace each other in a cycle.
  uint32_t ChainOf(uint32_t version) const { return chain_of_[version]; }
  /// An assumed order of two versions puts the whole chain of the earlier version before that of
  /// the later one. Returns the last version of the first chain, and the first version of the
  /// second. Returns nothing if both versions are in one chain, if one is in no chain, or if one is
  /// in the chain that precedes all others anyway: then the order holds or fails by itself.
  std::optional<std::pair<uint32_t, uint32_t>> Between(const AssumedOrder& assumed) const;

  /// The transactions that read a version, without the one that wrote it.
  std::span<const uint32_t> Readers(uint32_t version) const {
    return std::span(readers_).subspan(readers_begin_[version],
                                       readers_begin_[version + 1] - readers_begin_[version]);
  }

 private:
  void FindReaders();
  void FollowKnownOrders();
  void FollowReplacements();
  void CollectChains();

  const IsolationHistory& history_;
  std::vector<uint32_t> owner_, key_, next_, readers_, readers_begin_, by_key_, key_begin_;
  std::vector<uint32_t> chain_of_;
  std::vector<bool> has_predecessor_;
  std::vector<Chain> chains_;
};

}  // namespace cleave
