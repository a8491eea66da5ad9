// "start_in_order": the first start of a node waits until the node before it listens.
#pragma once

#include "targets/described/description.h"

namespace cleave {

/// All nodes ask for their turn at once. Each then passes the turn on, or gives up for all.
class StartOrder {
 public:
  /// Returns false if an earlier node has failed to start, whose own start throws the reason.
  asio::awaitable<bool> AwaitTurn(size_t index) const;
  /// Waits until the node, which has just started, listens. Throws if its server ends, at the
  /// file's "start_timeout", and at a signal.
  asio::awaitable<void> PassTurn(const UserDescription& description, const Node& node);
  void GiveUp() { failed_ = true; }

 private:
  size_t turn_ = 0;
  bool failed_ = false;
};

}  // namespace cleave
