// Tells from the order of the answers whether nodes serve side by side, or only a leader does.
#pragma once

#include <cstdint>
#include <set>

#include "harness/run/cluster.h"

namespace cleave {

/// The answers to one kind of request in the main phase.
class Turns {
 public:
  /// `struck`: the run has had a fault.
  void Add(const Node& node, bool struck) {
    nodes_.insert(&node);
    all_.Add(node);
    if (!struck) early_.Add(node);
  }
  const std::set<const Node*>& nodes() const { return nodes_; }

  /// The answers before the first fault say most. Later, a node that broke early makes the others
  /// look like a leader, and a split brain makes two leaders look like equals.
  bool SideBySide() const {
    const bool one_leader = early_.answers >= 8 && early_.changes == 1;
    return early_.Mixed(6) || (all_.Mixed(10) && !one_leader);
  }

 private:
  struct Count {
    const Node* last = nullptr;
    int64_t answers = 0, changes = 0;  // a change: the answer before came through another node

    void Add(const Node& node) {
      ++answers;
      changes += last != &node;
      last = &node;
    }
    /// With two equal nodes, every second answer is a change. With a leader, hardly any is.
    bool Mixed(int64_t fewest) const { return changes >= fewest && 4 * changes >= answers; }
  };

  std::set<const Node*> nodes_;
  Count early_, all_;
};

}  // namespace cleave
