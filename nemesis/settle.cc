// See settle.h.
#include "nemesis/settle.h"

#include <algorithm>

#include "harness/run/nodes/nodes.h"

namespace cleave {

asio::awaitable<void> SettleCluster(Cluster& cluster) {
  const auto remote = [](const auto& node) { return node->site().remote; };
  const std::function<asio::awaitable<void>(Node&)> settle = &Node::Settle;
  // A remote node settles its part of the network too, which saves a round trip. A local node is
  // always settled, and its faults need not queue behind the clients.
  if (std::ranges::any_of(cluster.nodes(), remote)) return ForEachNode(cluster, settle);
  return cluster.network().Settle();
}

asio::awaitable<void> ForNamedNodes(Cluster& cluster, std::vector<std::string> names,
                                    std::function<asio::awaitable<void>(Node&)> work) {
  const decltype(work) if_named = [&](Node& node) -> asio::awaitable<void> {
    if (std::ranges::contains(names, node.name())) co_await work(node);
  };
  co_await ForEachNode(cluster, if_named);
}

asio::awaitable<void> PollCluster(Cluster& cluster, std::function<bool()> reached,
                                  std::chrono::milliseconds limit) {
  constexpr std::chrono::milliseconds kInterval{3};
  asio::steady_timer timer(co_await asio::this_coro::executor);
  co_await SettleCluster(cluster);
  const auto deadline = std::chrono::steady_clock::now() + limit;
  while (!reached() && std::chrono::steady_clock::now() < deadline) {
    timer.expires_after(kInterval);
    co_await timer.async_wait(asio::use_awaitable);
    co_await SettleCluster(cluster);
  }
}

}  // namespace cleave
