// A disk for a node: a file system over its data directory, which can lose power and fail.
#pragma once

#include <filesystem>
#include <mutex>
#include <thread>

#include "harness/cluster/disk/file_system.h"

namespace cleave {

/// Disks and views hold many descriptors, so a cluster needs more than the usual 1024.
void AllowManyFiles();

/// Mounted in the mount namespace that the caller lives in, while this object lives. Later only
/// `folder` is there, with the same files. If the caller dies, the kernel ends the file system.
class Disk {
 public:
  /// `removed` names a folder beside `folder`, which is made and removed again. Throws
  /// std::system_error if FUSE is not available.
  Disk(std::filesystem::path folder, std::filesystem::path removed);
  ~Disk();

  DiskFailures& failures() { return failures_; }
  /// Leads to the files below the mount, where no trouble strikes.
  std::filesystem::path Below() const { return tree_.root()->path(); }
  /// Makes everything durable that was written until now.
  void Sync();
  /// No program may use the disk meanwhile. Afterwards it works again.
  LostData LosePower(const PowerLoss& loss);
  /// Calls `change` while the disk is not mounted. What it leaves in the folder is durable, and
  /// becomes the upper layer of overlays.
  void Renew(DiskLayers layers, const std::function<void()>& change);

 private:
  void Mount();
  void Unmount();
  void Serve();

  std::filesystem::path folder_;
  DiskFailures failures_;
  UnmodelledLog unmodelled_;  // beside the folder
  std::mutex mutex_;          // of the next three while the thread runs
  Inodes tree_;
  Reservations reservations_;
  Unsynced unsynced_;
  std::unique_ptr<FileSystem> files_;
  std::unique_ptr<fuse_session, void (*)(fuse_session*)> session_{nullptr, fuse_session_destroy};
  ScopedFd stop_;  // an eventfd
  std::thread thread_;
};

}  // namespace cleave
