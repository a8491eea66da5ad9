// Some nodes of a cluster, which a target takes for all.
#pragma once

#include "harness/run/cluster.h"

namespace cleave {

class PartOfCluster : public Cluster {
 public:
  /// `whole` must outlive it.
  PartOfCluster(Cluster& whole, size_t first, size_t count)
      : whole_(whole), first_(first), count_(count) {}
  std::span<const std::unique_ptr<Node>> nodes() const override {
    return whole_.nodes().subspan(first_, count_);
  }
  Network& network() override { return whole_.network(); }
  void GiveName(const std::string& name, const std::vector<std::string>& addresses) override {
    whole_.GiveName(name, addresses);
  }

 private:
  Cluster& whole_;
  const size_t first_, count_;
};

}  // namespace cleave
