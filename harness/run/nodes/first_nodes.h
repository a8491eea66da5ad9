// The store's own nodes, without the coordinators and proxies that follow them in a cluster.
#pragma once

#include "harness/run/cluster.h"

namespace cleave {

class FirstNodes : public Cluster {
 public:
  /// `whole` must outlive it.
  FirstNodes(Cluster& whole, size_t count) : whole_(whole), count_(count) {}
  std::span<const std::unique_ptr<Node>> nodes() const override {
    return whole_.nodes().first(count_);
  }
  Network& network() override { return whole_.network(); }

 private:
  Cluster& whole_;
  const size_t count_;
};

}  // namespace cleave
