// Which nodes have the data of a store whose clients may talk only to routers.
#pragma once

#include <vector>

#include "harness/run/live/store_view.h"
#include "harness/run/nodes/group_teller.h"
#include "harness/run/nodes/nodes.h"
#include "harness/run/test.h"

namespace cleave {

/// The groups that the target has listed so far. It has none if the target lists no members.
inline StoreShape ListedShape(const TestSetup& setup) {
  const GroupTeller* const teller = setup.target.group_teller();
  if (teller == nullptr || !teller->ListsMembers() || setup.view == nullptr) return {};
  const StoreShape& shape = setup.view->groups().shape();
  return shape.source == StoreShape::kDeclared ? shape : StoreShape();
}

/// The nodes `with_clients`, or the members of the groups if none of those nodes is one.
inline std::vector<Node*> ReplicaNodes(const TestSetup& setup, std::vector<Node*> with_clients) {
  NodeSet members;
  for (ReplicaGroup& group : ListedShape(setup).groups) members.merge(group.members);
  const auto is_member = [&members](const Node* node) { return members.contains(node->name()); };
  if (members.empty() || std::ranges::any_of(with_clients, is_member)) return with_clients;
  std::vector<Node*> replicas;
  for (const auto& node : setup.cluster.nodes()) {
    if (is_member(node.get())) replicas.push_back(node.get());
  }
  return replicas;
}

/// Like ForEachNode, without the nodes that take requests and have no data of their own.
inline asio::awaitable<void> ForAllButRouters(
    const TestSetup& setup, const std::function<asio::awaitable<void>(Node&)>& work) {
  const std::vector<Node*> asked = NodesWithClients(setup);
  const bool routers = ReplicaNodes(setup, asked) != asked;
  const std::function<asio::awaitable<void>(Node&)> each =
      [&](Node& node) -> asio::awaitable<void> {
    if (!routers || !std::ranges::contains(asked, &node)) co_await work(node);
  };
  co_await ForEachNode(setup.cluster, each);
}

}  // namespace cleave
