// Whose data each final read shows. A follower may pass a read on, so that need not be the node
// which got it. harness/record/replica_marks.h makes this from the marks of a run.
#pragma once

#include <algorithm>
#include <map>
#include <string>
#include <vector>

#include "harness/history/history.h"

namespace cleave {

struct FinalReplicas {
  /// The reads before each position, back to the previous one, show this node; "": it is unknown.
  std::map<Position, std::string> answered_by;
  std::vector<Position> handovers;  // at which the audit took a leader away
  std::string leader;               // the last one that the store named or that Cleave guessed
  size_t nodes = 0;                 // of the run; 0: unknown

  /// "" if it is unknown.
  const std::string& NodeOf(const History& history, size_t read) const {
    const auto mark = answered_by.upper_bound(history.operations()[read].call);
    return mark == answered_by.end() ? history.node_names()[history.nodes()[read]] : mark->second;
  }
  bool HandoverBetween(Position earlier, Position later) const {
    return std::ranges::any_of(handovers, [&](Position at) { return earlier < at && at < later; });
  }
};

}  // namespace cleave
