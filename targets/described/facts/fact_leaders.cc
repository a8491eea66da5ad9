// See fact_leaders.h.
#include "targets/described/facts/fact_leaders.h"

#include <algorithm>

namespace cleave {

void FactLeaders::Take(const ToldFacts& told) {
  if (!told.term && !told.leads) return;
  if (told.leads == true && !first_) first_ = told.stream.group;
  Group& group = groups_[told.stream.group];
  group.members.insert(told.stream.node);
  group.followers_tell |= told.leads != true;
  const Claim claim = {told.term.value_or(0), told.stream.node};
  const auto earlier = std::ranges::find(group.claims, claim.node, &Claim::node);
  if (earlier != group.claims.end()) {
    const bool outdated = told.term && claim.term < earlier->term;
    if (outdated || (claim.term <= earlier->term && told.leads != false)) return;
    group.claims.erase(earlier);
  }
  if (told.leads == true) group.claims.insert(group.claims.begin(), claim);
}

void FactLeaders::Forget(const std::string& node) {
  for (auto& [name, group] : groups_) {
    std::erase_if(group.claims, [&node](const Claim& claim) { return claim.node == node; });
  }
}

std::string FactLeaders::Group::Leader() const {
  return claims.empty() ? "" : std::ranges::max_element(claims, {}, &Claim::term)->node;
}

bool FactLeaders::Claims(const std::string& node) const {
  return first_ && std::ranges::contains(groups_.at(*first_).claims, node, &Claim::node);
}

std::optional<std::string> FactLeaders::Leader() const {
  const std::string leader = first_ ? groups_.at(*first_).Leader() : "";
  return leader.empty() ? std::nullopt : std::optional(leader);
}

std::string FactLeaders::LeaderOf(const ReplicaGroup& group) const {
  const auto told = groups_.find(groups_.contains(group.name) ? group.name : "");
  if (told == groups_.end()) return "";
  Group own = told->second;
  std::erase_if(own.claims, [&](const Claim& one) { return !group.members.contains(one.node); });
  return own.Leader();
}

std::vector<ReplicaGroup> FactLeaders::Groups(const NodeSet& nodes) const {
  std::vector<ReplicaGroup> named;
  for (const auto& [name, group] : groups_) {
    if (name.empty()) continue;
    named.push_back({name, group.followers_tell ? group.members : nodes, group.Leader()});
  }
  if (named.size() < 2) named.clear();
  return named;
}

}  // namespace cleave
