// See server_holds.h.
#include "harness/run/faults/server_holds.h"

#include <utility>

namespace cleave {

bool ServerHolds::Held(const Node& node) const {
  return nodes_.contains(&node) && !nodes_.at(&node).holders.empty();
}

bool ServerHolds::Owed(const Node& node) const {
  return nodes_.contains(&node) && nodes_.at(&node).owed;
}

asio::awaitable<void> ServerHolds::Start(Target& target, Node& node, Preparation preparation) {
  State& state = nodes_[&node];
  if (preparation) state.preparations.push_back(std::move(preparation));
  state.owed = Held(node);
  if (state.owed) co_return;
  const std::vector<Preparation> preparations = std::exchange(state.preparations, {});
  for (const Preparation& prepare : preparations) co_await prepare();
  if (!node.Running()) co_await target.Start(node);
}

asio::awaitable<void> ServerHolds::Restart(Target& target, Node& node,
                                           std::chrono::milliseconds grace) {
  return Start(target, node, [&target, &node, grace] { return target.Stop(node, grace); });
}

asio::awaitable<void> ServerHolds::StartIfOwed(Target& target, Node& node) {
  if (Owed(node)) co_await Start(target, node);
}

}  // namespace cleave
