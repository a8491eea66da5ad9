// See leader_views.h.
#include "workloads/own/leader_views.h"

#include "harness/run/spawn.h"

namespace cleave {
namespace {

/// The built-in clients ask as often.
constexpr std::chrono::milliseconds kViewIsFresh{100};
/// An older view is from before a pause of the clients, such as that for the recovery.
constexpr std::chrono::seconds kViewIsStale{1};

}  // namespace

Node* LeaderViews::NodeNamed(const std::optional<std::string>& name) const {
  for (const auto& node : cluster_.nodes()) {
    if (node->name() == name) return node.get();
  }
  return nullptr;
}

asio::awaitable<void> LeaderViews::Ask(std::shared_ptr<LeaderViews> self, const Node* home) {
  const std::optional<std::string> leader = co_await self->target_.LeaderSeenFrom(*home);
  self->views_[home] = {self->NodeNamed(leader), std::chrono::steady_clock::now()};
}

Node* LeaderViews::Recent(const asio::any_io_executor& executor, const Node& home) {
  if (!Follows()) return nullptr;
  View& view = views_[&home];
  const auto age = std::chrono::steady_clock::now() - view.answered;
  if (!view.asking && age >= kViewIsFresh) {
    view.asking = true;
    Spawn(executor, "the question for the leader", Ask(shared_from_this(), &home));
  }
  return age < kViewIsStale ? view.leader : nullptr;
}

asio::awaitable<Node*> LeaderViews::Find(Node& home) {
  if (!Follows()) co_return &home;
  const auto executor = co_await asio::this_coro::executor;
  if (Node* const named = Recent(executor, home)) co_return named;
  const std::optional<std::string> name = co_await target_.Leader();
  Node* const leader = NodeNamed(name);
  co_return leader != nullptr ? leader : &home;
}

}  // namespace cleave
