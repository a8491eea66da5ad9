// A disk for a node: a file system over its data directory, which can lose power and fail.
#pragma once

#include <atomic>
#include <filesystem>
#include <future>
#include <mutex>
#include <thread>

#include "harness/cluster/disk/file_system.h"

namespace cleave {

/// Disks and views hold many descriptors, so a cluster needs more than the usual 1024.
void AllowManyFiles();

/// Mounted in the mount namespace that the caller lives in, while this object lives. Later only
/// `folder` is there, with the same files. If the caller dies, the kernel ends the file system.
///
/// A thread that waits for the answer to a request cannot be killed. It is freed only when the last
/// descriptor of the connection closes, so it must not hold that descriptor itself. The disk's
/// thread therefore has its own table of descriptors, and does all that needs one of them.
class Disk {
 public:
  /// `removed` names a folder beside `folder`, which is made and removed again. Throws
  /// std::system_error if FUSE is not available. With a recorder, which must outlive the disk,
  /// nothing becomes durable by its age.
  Disk(std::filesystem::path folder, std::filesystem::path removed,
       DiskRecorder* recorder = nullptr);
  ~Disk();

  DiskFailures& failures() { return failures_; }
  /// Leads to the files below the mount, where no trouble strikes.
  std::filesystem::path Below() const {
    return "/proc/self/fd/" + std::to_string(below_.get()) + "/.";
  }
  /// Makes everything durable that was written until now.
  void Sync();
  /// See StoredData.
  void ServerStarts();
  /// Tells the recorder that another command begins, and returns the lines so far.
  std::string Restart(size_t life);
  /// No program may use the disk meanwhile. Afterwards it works again.
  LostData LosePower(const PowerLoss& loss);
  /// Calls `change` while the disk is not mounted. What it leaves in the folder is durable, and
  /// becomes the upper layer of overlays.
  void Renew(DiskLayers layers, const std::function<void()>& change);

 private:
  struct Served;

  void Mount();
  void Unmount();
  /// Returns when the disk's thread has done it, and throws what it has thrown.
  void OnThread(const std::function<void()>& work);
  void Serve();
  void End();

  std::filesystem::path folder_;
  DiskRecorder* const recorder_;
  DiskFailures failures_;
  ScopedFd below_;
  ScopedFd wake_;  // an eventfd, which both tables have
  bool mounted_ = false;
  std::mutex caller_;  // one at a time gives the thread work
  std::atomic<std::packaged_task<void()>*> work_ = nullptr;
  std::unique_ptr<Served> served_;  // only for the thread, which ends with it
  std::thread thread_;
};

}  // namespace cleave
