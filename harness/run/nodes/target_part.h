// One of the targets that a migration or a stack joins, on its part of the cluster.
#pragma once

#include <algorithm>
#include <memory>
#include <span>

#include "harness/run/nodes/part_of_cluster.h"
#include "harness/run/target.h"

namespace cleave {

class TargetPart {
 public:
  TargetPart(std::unique_ptr<Target> target, int nodes)
      : target_(std::move(target)), size_(nodes) {}

  /// Gives it the nodes from `first` on. Until then it has none.
  void Place(Cluster& cluster, size_t first) {
    part_ = std::make_unique<PartOfCluster>(cluster, first, size_);
  }
  asio::awaitable<void> Prepare() const { return target_->Prepare(*part_); }

  Target& target() const { return *target_; }
  Cluster& cluster() const { return *part_; }
  std::span<const std::unique_ptr<Node>> nodes() const { return part_->nodes(); }
  bool Has(const Node& node) const { return part_ != nullptr && IndexOf(node) < size_; }
  /// The number of nodes if the node is none of them.
  size_t IndexOf(const Node& node) const {
    return std::ranges::find(nodes(), &node, &std::unique_ptr<Node>::get) - nodes().begin();
  }

 private:
  std::unique_ptr<Target> target_;
  size_t size_;
  std::unique_ptr<PartOfCluster> part_;
};

}  // namespace cleave
