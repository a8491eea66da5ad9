// How a disk fails now, and how often it has.
#pragma once

#include <array>
#include <mutex>
#include <optional>
#include <set>

#include "harness/base/random.h"
#include "harness/cluster/disk/inode.h"
#include "harness/run/cluster.h"

namespace cleave {

/// An operation of the disk, for the evidence.
struct DiskCall {
  const char* name = "";
  off_t offset = -1;       // if it has one
  const char* entry = "";  // the name in the folder, if it makes one
};

/// The thread that serves the disk asks, while others begin and end troubles.
class DiskFailures {
 public:
  void Begin(const DiskTrouble& trouble);
  void End(DiskTrouble::Kind kind);
  uint64_t Struck(DiskTrouble::Kind kind) const;
  /// What the last trouble of this kind has struck, by call and file, in the order of their first.
  Json StruckCalls(DiskTrouble::Kind kind) const;

  bool Full() const;
  /// What happens to the next operation, which is on this file: waits, and returns 0 or the error
  /// that it ends with.
  int Next(bool takes_space, const Inode& file, const DiskCall& call = {});
  /// The same for a read. Unless it is `direct`, the kernel hides its failure and asks again for
  /// each page that the program needs. So only a failure of that second request counts as struck.
  int NextRead(const Inode& file, off_t offset, size_t size, bool direct);
  /// Only waits, for an operation that cannot fail.
  void Delay(const Inode& file, const DiskCall& call = {"sync"});
  /// Whether the disk only says that it syncs the file.
  bool Lies(const Inode& file);

 private:
  /// The trouble if there is one of this kind and it strikes the next operation.
  const DiskTrouble* Strikes(DiskTrouble::Kind kind, const Inode& file, const DiskCall& call);
  /// The same, but it only notes the operation, and does not count it.
  const DiskTrouble* Draws(DiskTrouble::Kind kind, const Inode& file, const DiskCall& call);
  void Note(DiskTrouble::Kind kind, const Inode& file, const DiskCall& call);

  mutable std::mutex mutex_;
  std::array<std::optional<DiskTrouble>, DiskTrouble::kKinds> troubles_;
  std::array<uint64_t, DiskTrouble::kKinds> struck_ = {};
  std::array<std::vector<Json>, DiskTrouble::kKinds> calls_;
  std::array<std::chrono::steady_clock::time_point, DiskTrouble::kKinds> began_;
  std::set<std::pair<const Inode*, off_t>> failed_pages_;  // whose last read has failed
  Random random_{0};
};

}  // namespace cleave
