// Leads a workload's own clients to the leader, as the target's clients go there. Each client
// believes its own node, so that during a partition the clients meet the leaders of both sides.
#pragma once

#include <chrono>
#include <map>
#include <memory>

#include "harness/run/target.h"

namespace cleave {

class LeaderViews : public std::enable_shared_from_this<LeaderViews> {
 public:
  LeaderViews(Target& target, Cluster& cluster) : target_(target), cluster_(cluster) {}

  /// Where a client of this node should connect now.
  asio::awaitable<Node*> Find(Node& home);
  /// The leader that the node has named a moment ago; nullptr if it has named none. Asks it again
  /// in the background, because no client should wait for a node that is paused.
  Node* Recent(const asio::any_io_executor& executor, const Node& home);

 private:
  struct View {
    Node* leader = nullptr;
    std::chrono::steady_clock::time_point answered = {};
    bool asking = false;
  };

  bool Follows() const { return target_.ClientsFollowLeader() && cluster_.nodes().size() > 1; }
  Node* NodeNamed(const std::optional<std::string>& name) const;
  static asio::awaitable<void> Ask(std::shared_ptr<LeaderViews> self, const Node* home);

  Target& target_;
  Cluster& cluster_;
  std::map<const Node*, View> views_;
};

}  // namespace cleave
