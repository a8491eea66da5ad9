// Starts the servers while faults are at work, so that nobody undoes another's fault. A fault that
// kills or pauses a server holds its node. A start that somebody asks for meanwhile waits until the
// last holder lets go.
#pragma once

#include <functional>
#include <map>
#include <set>
#include <vector>

#include "harness/run/target.h"

namespace cleave {

class Fault;

class ServerHolds {
 public:
  /// What must come before a start, such as a stop. It may start the server by itself.
  using Preparation = std::function<asio::awaitable<void>()>;

  void Hold(const Node& node, const Fault* holder) { nodes_[&node].holders.insert(holder); }
  /// Starts nothing, so follow it with Start or StartIfOwed.
  void Release(const Node& node, const Fault* holder) { nodes_[&node].holders.erase(holder); }
  bool Held(const Node& node) const;
  /// Whether a start of the node is waiting.
  bool Owed(const Node& node) const;

  /// Prepares the node, and then starts its server unless it runs. Both wait while it is held.
  /// A start of the same node that is under way ends first.
  asio::awaitable<void> Start(Target& target, Node& node, Preparation preparation = nullptr);
  /// The same with a stop before the start.
  asio::awaitable<void> Restart(Target& target, Node& node, std::chrono::milliseconds grace);
  asio::awaitable<void> StartIfOwed(Target& target, Node& node);

 private:
  struct State {
    std::set<const Fault*> holders;
    std::vector<Preparation> preparations;
    bool owed = false, starting = false;
  };

  std::map<const Node*, State> nodes_;
};

}  // namespace cleave
