// Nodes that do different things in one cluster: a monitor, and the data nodes that it watches.
#pragma once

#include <map>
#include <memory>
#include <string>
#include <vector>

namespace cleave {

struct NodeRole {
  std::string name;     // "monitor"
  int nodes = 0;        // how many have it; 0: all that are left. Only the last role may have 0
  bool clients = true;  // whether clients talk to its nodes
};

struct TargetInfo;

/// A role of an application and its stores: see docs/reference/stacks.md. Each has its own target.
struct StackRole {
  std::string name;
  int first = 0, nodes = 1;  // its place among all nodes, from 0
  /// nullptr: the role has its own commands, and the next three members are empty.
  std::shared_ptr<const TargetInfo> store = nullptr;
  std::string words = {};  // "postgres --topology standby"
  std::map<std::string, std::string> flags = {};
  std::string bug = {};
  bool leads = false;  // the leader of the whole stack is that of this role

  /// "n3", "n4", ….
  std::vector<std::string> NodeNames() const;
};

/// The fewest nodes on which every role has one.
int FewestNodes(const std::vector<NodeRole>& roles);

/// The role of each node, from n1 on. Empty if there are no roles.
std::vector<NodeRole> RolesOfNodes(const std::vector<NodeRole>& roles, int nodes);

}  // namespace cleave
