// What a target may know of its replicas beyond Target::Leader and Target::Ready.
#pragma once

#include "harness/run/cluster.h"

namespace cleave {

/// Target::replica_probe, of a store in which a ready node need not be a member of the cluster.
class ReplicaProbe {
 public:
  virtual ~ReplicaProbe() = default;
  /// Whether the node is ready and gets the leader's writes.
  virtual asio::awaitable<bool> Follows(Node& node) = 0;
  /// Whether several servers have taken writes from the start. Target::Leader then names any.
  virtual bool Leaderless() const = 0;
};

}  // namespace cleave
