// How a disk fails now, and how often it has.
#pragma once

#include <array>
#include <mutex>
#include <optional>

#include "harness/base/random.h"
#include "harness/cluster/disk/inode.h"
#include "harness/run/cluster.h"

namespace cleave {

/// The thread that serves the disk asks, while others begin and end troubles.
class DiskFailures {
 public:
  void Begin(const DiskTrouble& trouble);
  void End(DiskTrouble::Kind kind);
  uint64_t Struck(DiskTrouble::Kind kind) const;

  bool Full() const;
  /// What happens to the next operation, which is on this file: waits, and returns 0 or the error
  /// that it ends with.
  int Next(bool takes_space, const Inode& file);
  /// Only waits, for an operation that cannot fail.
  void Delay(const Inode& file);
  /// Whether the disk only says that it syncs the file.
  bool Lies(const Inode& file);

 private:
  /// The trouble if there is one of this kind and it strikes the next operation.
  const DiskTrouble* Strikes(DiskTrouble::Kind kind, const Inode& file);

  mutable std::mutex mutex_;
  std::array<std::optional<DiskTrouble>, DiskTrouble::kKinds> troubles_;
  std::array<uint64_t, DiskTrouble::kKinds> struck_ = {};
  Random random_{0};
};

}  // namespace cleave
