// What a target may know about changes of its members beyond Target::ChangeMembers.
#pragma once

#include <chrono>
#include <vector>

#include "harness/run/cluster.h"

namespace cleave {

/// See Target::membership_rules.
class MembershipRules {
 public:
  virtual ~MembershipRules() = default;
  /// The exits that are by design beside Program::exits, because the node is no member now.
  virtual std::vector<ExpectedExit> ExitsOfOutsider(const Node&) const { return {}; }
  /// Whether the store would add a running server again, so that it must stop before its removal.
  virtual bool StopsBeforeLeave() const { return false; }
  /// For how long the cluster must have been whole before the store accepts a removal.
  virtual std::chrono::nanoseconds TimeToSettle() const { return {}; }
};

}  // namespace cleave
