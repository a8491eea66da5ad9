// Who leads according to the facts, for a store that has no probe "leader".
#pragma once

#include <algorithm>
#include <optional>
#include <string>
#include <vector>

#include "targets/common/facts/fact_reader.h"

namespace cleave {

/// Of several groups, it follows the first one in which a node has led.
class FactLeaders {
 public:
  void Take(const ToldFacts& told) {
    if (told.leads == true && !group_) group_ = told.stream.group;
    if (group_ != told.stream.group) return;
    const Claim claim = {told.term.value_or(0), told.stream.node};
    const auto earlier = std::ranges::find(claims_, claim.node, &Claim::node);
    if (earlier != claims_.end()) {
      const bool outdated = told.term && claim.term < earlier->term;
      if (outdated || (claim.term <= earlier->term && told.leads != false)) return;
      claims_.erase(earlier);
    }
    if (told.leads == true) claims_.insert(claims_.begin(), claim);
  }

  /// Its server has ended.
  void Forget(const std::string& node) {
    std::erase_if(claims_, [&](const Claim& claim) { return claim.node == node; });
  }

  bool Claims(const std::string& node) const {
    return std::ranges::count(claims_, node, &Claim::node) > 0;
  }

  /// The one with the highest term, and among those the newest.
  std::optional<std::string> Leader() const {
    if (claims_.empty()) return std::nullopt;
    return std::ranges::max_element(claims_, {}, &Claim::term)->node;
  }

 private:
  struct Claim {
    uint64_t term;
    std::string node;
  };

  std::optional<std::string> group_;
  std::vector<Claim> claims_;  // the newest first
};

}  // namespace cleave
