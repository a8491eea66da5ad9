// How a target declares the replica groups of its store.
#pragma once

#include <vector>

#include "harness/history/store_shape.h"
#include "harness/run/asio.h"

namespace cleave {

class ShardMover;

/// Target::group_teller.
class GroupTeller {
 public:
  virtual ~GroupTeller() = default;
  /// The groups and their leaders as they are now, in the order of their names. Empty if it knows
  /// none. Silent nodes are no error: their groups keep their members, and have no leader.
  virtual asio::awaitable<std::vector<ReplicaGroup>> Groups() = 0;

  /// Whether the members are listed, and not just those that were heard of.
  virtual bool ListsMembers() const { return true; }

  ShardMover* mover = nullptr;  // if Cleave can tell the target what to move between the groups
};

}  // namespace cleave
