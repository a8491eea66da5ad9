// Gives a thread a place where its commands meet those of no other thread: a file system in memory
// under a path that is the same for all, and a network.
#pragma once

#include <filesystem>
#include <thread>

#include "harness/base/scoped_fd.h"

namespace cleave {

/// The empty folder over which each place is mounted. Stores write their own path into their files,
/// so it is the same in every run. Call it outside of private namespaces. Throws
/// std::runtime_error.
std::filesystem::path MakeMountPointOfPlaces();

/// Needs private namespaces. The thread that makes it stays there for good.
class PrivatePlace {
 public:
  /// A command's sync(2) reaches the disk over `data`, and never the machine's own disks.
  PrivatePlace(const std::filesystem::path& mount_point, std::filesystem::path data);
  ~PrivatePlace();

  /// Kills the processes that this thread's commands have left behind. Returns whether there were
  /// any. The process must be a subreaper.
  bool KillStrays() const;

 private:
  void AnswerSyncs(ScopedFd listener) const;

  const std::filesystem::path data_;
  ScopedFd orphans_, end_;
  std::filesystem::path network_;  // names the namespace
  std::thread answerer_;
};

}  // namespace cleave
