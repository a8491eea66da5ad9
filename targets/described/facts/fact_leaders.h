// The replica groups and their leaders, according to the facts.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "harness/history/store_shape.h"
#include "targets/described/facts/fact_reader.h"

namespace cleave {

class FactLeaders {
 public:
  void Take(const ToldFacts& told);
  /// Its server has ended.
  void Forget(const std::string& node);

  /// These two are for callers that know only one leader. They follow the first group in which a
  /// node has led.
  bool Claims(const std::string& node) const;
  std::optional<std::string> Leader() const;

  /// Empty unless the facts have named several groups. The members of a group are the nodes that
  /// have told a role or a term in it. If only leaders have, all of `nodes` may be members.
  std::vector<ReplicaGroup> Groups(const NodeSet& nodes) const;
  /// For a group that is declared elsewhere. Facts that name no group are about the group of their
  /// node. "" if no member claims to lead.
  std::string LeaderOf(const ReplicaGroup& group) const;

 private:
  struct Claim {
    uint64_t term;
    std::string node;
  };
  struct Group {
    /// The one with the highest term, and among those the newest; "" if none claims to lead.
    std::string Leader() const;

    std::vector<Claim> claims;  // the newest first
    NodeSet members;
    bool followers_tell = false;
  };

  std::map<std::string, Group> groups_;
  std::optional<std::string> first_;
};

}  // namespace cleave
