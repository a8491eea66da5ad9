// What a storm has learnt about the majorities of a store. A correct store need not serve with each
// of them, because it may have a fixed primary, or nodes without a vote.
#pragma once

#include <map>
#include <set>
#include <vector>

namespace cleave {

/// Indices of nodes.
using NodeGroup = std::set<int>;

class KnownMajorities {
 public:
  explicit KnownMajorities(NodeGroup all) : all_(std::move(all)) {}

  const NodeGroup& all() const { return all_; }
  size_t size() const { return all_.size() / 2 + 1; }

  /// The group was cut off from all other nodes.
  void Note(const NodeGroup& group, bool served);
  /// Whether the store is wrong if the group does not serve: it has served alone before, and the
  /// store has done without each of its nodes.
  bool MustServe(const NodeGroup& group) const;

  /// A bare majority from the front of `order`, which has all nodes. It passes over a group that
  /// has failed twice, and has never served. With `explores`, a group is first that does without a
  /// node which the store has always needed. Returns all nodes if no majority is left.
  NodeGroup Choose(std::vector<int> order, bool explores) const;

 private:
  NodeGroup all_, always_needed_ = all_;
  std::set<NodeGroup> served_;
  std::map<NodeGroup, int> failures_;
};

}  // namespace cleave
