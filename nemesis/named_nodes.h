// Schedules may call nodes by what they do: "leader", "follower", or a name of their own.
#pragma once

#include <functional>
#include <map>
#include <string>

#include "harness/run/fault.h"

namespace cleave {

/// What each name of a schedule stands for: {"old": "leader", "asker": "follower"}.
using NodeNameRoles = std::map<std::string, std::string>;

/// Whether the word is "leader" or "follower".
bool IsNodeRole(const std::string& word);

/// Whether the parameters of a fault have one of the names.
bool HaveName(const NodeNameRoles& roles, const Json& parameters);

/// The parameters of a fault, with a node for each role and each name. They are different nodes,
/// and nothing is asked, so this only shows whether such a fault is possible. Words that are left
/// over when there are too few nodes stay as they are.
Json SupposeNodes(const NodeNameRoles& roles, int nodes, Json parameters);

/// Chooses the nodes that a schedule means. All names are chosen together when a fault first uses
/// one, and then stay the same nodes. "leader" and "follower" are chosen anew for each fault.
class NamedNodes {
 public:
  explicit NamedNodes(NodeNameRoles roles = {}) : roles_(std::move(roles)) {}

  /// Replaces roles and names in the lists "nodes", "groups" and "links". Throws FaultError if
  /// nobody has the role now.
  asio::awaitable<Json> PutNodes(FaultContext& context, Json parameters);
  /// The node with this name, or `word` itself if it is no name that was chosen.
  const std::string& NodeOf(const std::string& word) const;
  /// The next fault chooses all names anew.
  void Forget() { chosen_.clear(); }

 private:
  asio::awaitable<void> Choose(FaultContext& context, std::map<std::string, std::string>* roles);

  NodeNameRoles roles_;
  std::map<std::string, std::string> chosen_;  // the node of each name
};

}  // namespace cleave
