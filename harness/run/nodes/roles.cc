// Assigns roles to nodes, in the order of the roles.
#include "harness/run/nodes/roles.h"

#include <algorithm>

namespace cleave {

std::vector<std::string> StackRole::NodeNames() const {
  std::vector<std::string> names(nodes);
  for (int i = 0; i < nodes; ++i) names[i] = "n" + std::to_string(first + i + 1);
  return names;
}

int FewestNodes(const std::vector<NodeRole>& roles) {
  int fewest = 0;
  for (const NodeRole& role : roles) fewest += std::max(role.nodes, 1);
  return fewest;
}

std::vector<NodeRole> RolesOfNodes(const std::vector<NodeRole>& roles, int nodes) {
  std::vector<NodeRole> by_node;
  for (const NodeRole& role : roles) {
    const int left = nodes - static_cast<int>(by_node.size());
    by_node.insert(by_node.end(), role.nodes == 0 ? left : std::min(role.nodes, left), role);
  }
  return by_node;
}

}  // namespace cleave
