// What a storm has learnt about the majorities of a replica group. A correct store need not serve
// with each of them. It may have a fixed primary, nodes without a vote, or further groups.
#pragma once

#include <map>
#include <set>
#include <vector>

#include "harness/history/store_shape.h"

namespace cleave {

/// Indices of nodes.
using NodeGroup = std::set<int>;

/// What a majority has served while it was cut off from the other members.
enum class Served : uint8_t { kNothing, kSomeKeys, kAllKeys };

class KnownMajorities {
 public:
  explicit KnownMajorities(NodeGroup all) : all_(std::move(all)) {}

  const NodeGroup& all() const { return all_; }
  size_t size() const { return MajorityOf(static_cast<int>(all_.size())); }

  void Note(const NodeGroup& group, Served served);
  bool HasServedAllKeys(const NodeGroup& group) const { return served_.contains(group); }
  /// Whether it has so often served only some keys that it probably lacks the others.
  bool LacksKeys(const NodeGroup& group) const;
  /// Whether the store is wrong if the group does not serve: it has served all keys before, and the
  /// store has done so without each of its nodes.
  bool MustServe(const NodeGroup& group) const;

  /// A bare majority from the front of `order`, which has all nodes. It passes over a group that
  /// has failed twice, and has never served. With `explores`, a group is first that does without a
  /// node which the store has always needed. Returns all nodes if no majority is left.
  NodeGroup Choose(std::vector<int> order, bool explores) const;

 private:
  NodeGroup all_, always_needed_ = all_;
  std::set<NodeGroup> served_;
  std::map<NodeGroup, int> failures_, partial_;
};

}  // namespace cleave
