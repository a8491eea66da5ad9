// See role_turns.h.
#include "nemesis/sequences/role_turns.h"

#include "harness/run/target.h"

namespace cleave {
namespace {

bool SuitsRole(const FaultSequence& sequence, const StackRole& role) {
  using enum FaultSequence::On;
  if (sequence.on == kCommands) return !role.store;
  if (sequence.on == kStores) return role.store != nullptr;
  const bool has_leader = role.leads || (role.store && !role.store->traits.leader.none);
  return sequence.on == kRoles || (has_leader && role.nodes > 1);
}

}  // namespace

std::vector<std::pair<const StackRole*, const StackRole*>> LinksOfStack(
    const std::vector<StackRole>& roles) {
  std::vector<std::pair<const StackRole*, const StackRole*>> links;
  for (const StackRole& role : roles) {
    for (const StackRole& other : roles) {
      if (!role.store && (other.store || other.first < role.first))
        links.emplace_back(&role, &other);
    }
  }
  return links;
}

std::vector<RoleTurn> TurnsOf(const FaultSequence& sequence, const SequenceLimits& limits) {
  std::vector<RoleTurn> turns;
  if (sequence.on == FaultSequence::kAllNodes) turns.push_back({nullptr, nullptr, limits});
  if (sequence.on == FaultSequence::kLinks) {
    for (const auto& [role, other] : LinksOfStack(limits.roles)) turns.push_back({role, other});
  } else if (sequence.on != FaultSequence::kAllNodes) {
    for (const StackRole& role : limits.roles) {
      if (SuitsRole(sequence, role)) turns.push_back({&role});
    }
  }
  for (RoleTurn& turn : turns) {
    if (turn.role == nullptr) continue;
    turn.limits = {turn.role->nodes, limits.faults, limits.avoid};
    if (!turn.role->store) continue;
    const std::vector<std::string>& more = turn.role->store->avoid;
    turn.limits.avoid.append_range(more);
  }
  std::erase_if(turns,
                [&](const RoleTurn& turn) { return FaultsOfSteps(sequence, turn.limits).empty(); });
  return turns;
}

}  // namespace cleave
