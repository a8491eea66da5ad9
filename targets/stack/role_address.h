// How the other roles reach a role. Its name is a host name, as in a Compose project. If the role
// has a leader, the name follows that, like the primary's endpoint of a hosted database.
#pragma once

#include "harness/run/nodes/target_part.h"
#include "targets/described/placeholders.h"

namespace cleave {

class RoleAddress {
 public:
  /// `part` must have its nodes, and a store must be prepared. Gives the name all its addresses.
  RoleAddress(const StackRole& role, const TargetPart& part);

  /// The values of kFactsOfRole, and the role's name for its hosts. One that is unknown is "".
  Placeholders Values() const;
  /// Asks the role's target again and again, for as long as `alive` lives.
  static asio::awaitable<void> FollowLeader(RoleAddress self, std::weak_ptr<void> alive);

 private:
  std::vector<std::string> Hosts() const;

  std::string name_;
  const TargetPart& part_;
  std::vector<const Node*> serving_;  // the nodes that take requests
};

}  // namespace cleave
