// In a stack, a sequence plays once for each role that it suits, or for each link between two.
#pragma once

#include "harness/base/format.h"
#include "nemesis/sequences/sequences.h"

namespace cleave {

struct RoleTurn {
  const StackRole* role = nullptr;   // nullptr: the sequence plays on all nodes
  const StackRole* other = nullptr;  // at the far end of the link; nullptr: the turn is the role's
  SequenceLimits limits = {};        // with what this role need not survive, and without roles
};

/// The turns in which the limits allow the sequence's faults. They point into `limits`. A sequence
/// that is not for roles has one turn at most.
std::vector<RoleTurn> TurnsOf(const FaultSequence& sequence, const SequenceLimits& limits);

/// The pairs of a role with commands and one that it may depend on.
std::vector<std::pair<const StackRole*, const StackRole*>> LinksOfStack(
    const std::vector<StackRole>& roles);

/// "app/cache", as --nemesis partition takes it.
inline std::string NameOfLink(const StackRole& role, const StackRole& other) {
  return Format("{}/{}", role.name, other.name);
}

/// The history has this event once the faults have ended. It lists the links that were "unused",
/// and is "silent" if no node has sent any other one a packet.
inline constexpr char kLinksEvent[] = "role-links";

}  // namespace cleave
