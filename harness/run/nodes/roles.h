// Nodes that do different things in one cluster: a monitor, and the data nodes that it watches.
#pragma once

#include <string>
#include <vector>

namespace cleave {

struct NodeRole {
  std::string name;     // "monitor"
  int nodes = 0;        // how many have it; 0: all that are left. Only the last role may have 0
  bool clients = true;  // whether clients talk to its nodes
};

/// The fewest nodes on which every role has one.
int FewestNodes(const std::vector<NodeRole>& roles);

/// The role of each node, from n1 on. Empty if there are no roles.
std::vector<NodeRole> RolesOfNodes(const std::vector<NodeRole>& roles, int nodes);

}  // namespace cleave
