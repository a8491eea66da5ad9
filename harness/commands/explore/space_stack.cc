// The part of the search space that differs for an application and its stores. Every fault aims at
// a role, because "the leader" or "a majority" of all nodes would mean nothing.
#include <algorithm>

#include "harness/base/format.h"
#include "harness/commands/explore/kinds.h"
#include "harness/commands/explore/space.h"
#include "nemesis/points/point_fault.h"
#include "nemesis/registry.h"

namespace cleave {

std::vector<std::string> SearchSpace::ShapesOnRoles(const FaultInfo& fault) const {
  if (StrikesAtPoints(fault)) return {};
  const std::vector<NodeRole> nodes = RolesOfNodes(base_.target->roles, limits_.nodes);
  std::vector<std::string> words;
  for (const StackRole& role : limits_.roles) {
    const auto serves = [&role](const NodeRole& node) {
      return node.name == role.name && node.clients;
    };
    if (StrikesClients(fault) && std::ranges::none_of(nodes, serves)) continue;
    // Most applications write no files, so a bad disk would do nothing.
    if (!role.store && fault.package == "disk" && !fault.Has(kEndsServers)) continue;
    if (!RoleSurvives(role, fault.name, limits_.avoid)) continue;
    words.push_back(Format("{}:{}:one", fault.name, role.name));
  }
  return words;
}

void SearchSpace::AddKindsOfStack(std::string why_no_sequences) {
  if (why_no_sequences.empty() && Fixed("nemesis")) why_no_sequences = Refusal("sequences", "all");
  bool has_usual = false;
  for (const FaultSequence* sequence : ChooseSequences({"all"}, limits_)) {
    Add("sequence", sequence->name, 1, why_no_sequences);
    has_usual = has_usual || (sequence->usual && why_no_sequences.empty());
  }
  AddKind(kRolesKind, has_usual);
  AddKind(kWrittenKind, !Values("sequence").empty());
  AddKind(kCalmKind, !Fixed("nemesis") && why_no_sequences.empty());
}

}  // namespace cleave
