// The same trap on several nodes. The first one that springs counts, and the others are removed.
#pragma once

#include <memory>
#include <vector>

#include "harness/run/cluster.h"

namespace cleave {

class TrapSet {
 public:
  /// Sets the traps as soon as the executor runs. See harness/run/faults/call_traps.h.
  TrapSet(const asio::any_io_executor& executor, const std::vector<Node*>& nodes, const Json& trap);
  /// Only stops looking, because the nodes may be gone. The traps stay unless Lift was called.
  ~TrapSet();
  TrapSet(const TrapSet&) = delete;
  TrapSet& operator=(const TrapSet&) = delete;

  /// Where the trap has sprung; nullptr until then.
  Node* node() const;
  const Json& hit() const;
  /// Why a node could not set its trap; "" if all could.
  const std::string& error() const;
  /// Whether every node has answered the request to set, or to remove, its trap.
  bool Settled() const;

  /// Ends the held call with an error. Returns the hit with its "error", or null.
  asio::awaitable<Json> Fail(std::string how);
  /// Removes the traps, so that the held calls go on.
  void Lift();

 private:
  struct Shared;
  const std::shared_ptr<Shared> shared_;
};

}  // namespace cleave
