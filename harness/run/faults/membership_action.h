// The row of TargetInfo::actions for a target that has Target::ChangeMembers.
#pragma once

#include "harness/run/target.h"

namespace cleave {

inline constexpr char kMembership[] = "membership";

/// It does not count as a node that is away, because other faults should meet its changes.
inline StoreAction MembershipAction() {
  return {.name = kMembership,
          .summary = "removes members, and later adds them again with empty disks",
          .nodes = 3,
          .undo = true,
          .changes_members = true};
}

}  // namespace cleave
