// See server_holds.h.
#include "harness/run/faults/server_holds.h"

#include <utility>

#include "harness/run/sleep.h"

namespace cleave {

bool ServerHolds::Held(const Node& node) const {
  return nodes_.contains(&node) && !nodes_.at(&node).holders.empty();
}

bool ServerHolds::Owed(const Node& node) const {
  return nodes_.contains(&node) && nodes_.at(&node).owed;
}

asio::awaitable<void> ServerHolds::Start(Target& target, Node& node, Preparation preparation) {
  State& state = nodes_[&node];
  while (state.starting) co_await Sleep(std::chrono::milliseconds(5));
  if (preparation) state.preparations.push_back(std::move(preparation));
  state.owed = Held(node);
  if (state.owed) co_return;
  const std::vector<Preparation> preparations = std::exchange(state.preparations, {});
  std::exception_ptr error;
  state.starting = true;
  try {
    for (const Preparation& prepare : preparations) co_await prepare();
    if (!node.Running()) co_await target.Start(node);
  } catch (...) {
    error = std::current_exception();
  }
  state.starting = false;
  if (error) std::rethrow_exception(error);
}

asio::awaitable<void> ServerHolds::Restart(Target& target, Node& node,
                                           std::chrono::milliseconds grace) {
  return Start(target, node, [&target, &node, grace] { return target.Stop(node, grace); });
}

asio::awaitable<void> ServerHolds::StartIfOwed(Target& target, Node& node) {
  if (Owed(node)) co_await Start(target, node);
}

}  // namespace cleave
