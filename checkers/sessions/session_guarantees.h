// The session guarantees, as demands on the order of each key's versions.
#pragma once

#include <vector>

#include "checkers/sessions/consistency.h"
#include "checkers/transactions/registers/assumed_orders.h"

namespace cleave {

class SessionGuarantee {
 public:
  /// `history` must outlive this object. O(reads + writes).
  SessionGuarantee(const IsolationHistory& history, ConsistencyLevel guarantee);

  /// What the guarantee demands of the order in which a session sees the versions of the keys that
  /// it uses. The guarantee holds if no session's demands are cyclic. O(operations on those keys).
  std::vector<AssumedOrder> SeenBy(uint32_t session) const;
  /// The parts of these demands: those on this session alone, and those on every session.
  std::vector<AssumedOrder> OwnOrders(uint32_t session) const;
  std::vector<AssumedOrder> SharedOrders() const;
  /// The demands on all sessions together, each once. O(micro-operations).
  std::vector<AssumedOrder> SeenByAny() const;
  /// Under writes-follow-reads, a write follows all earlier reads of its session. A chain of
  /// helpers, numbered behind the transactions, says so with few orders. This removes them from a
  /// cycle.
  std::vector<AssumedOrder> WithoutHelpers(std::vector<AssumedOrder> cycle) const;

 private:
  void Walk(uint32_t session, bool own, std::vector<AssumedOrder>* orders) const;

  const IsolationHistory& history_;
  const ConsistencyLevel guarantee_;
  std::vector<std::vector<uint32_t>> sessions_;     // their transactions, in order
  std::vector<std::vector<AssumedOrder>> for_all_;  // by key: what every session must see
};

}  // namespace cleave
