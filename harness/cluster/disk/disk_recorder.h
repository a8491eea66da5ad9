// Writes the DiskLog of a disk. FUSE sees what a tracer of system calls does not: mapped pages,
// io_uring, and every process.
#pragma once

#include <atomic>
#include <string_view>
#include <unordered_map>

#include "harness/cluster/disk/disk_log.h"
#include "harness/cluster/disk/inode.h"

namespace cleave {

/// Only the disk's thread uses it while the disk lives, apart from `calls` and `bytes`.
class DiskRecorder {
 public:
  /// `output` is a descriptor that does not block, with what the program prints; or -1. The sync
  /// with the number `failing_sync` fails. They count from 1.
  explicit DiskRecorder(int output = -1, size_t failing_sync = 0)
      : output_(output), failing_sync_(failing_sync) {}

  int output() const { return output_; }
  /// To be called before each request, so that lines and calls keep their order.
  void TakeOutput();
  /// Also takes a last line that has no end.
  DiskLog Finish();
  size_t calls() const { return calls_; }
  size_t bytes() const { return bytes_; }

  /// Must first be called while the file has a name that it had at the start.
  FileId IdOf(const Inode& file);
  /// The same for a file that has just been made.
  FileId IdOfNew(const Inode& file);

  /// A call that is not logged yet, because it may still fail.
  LoggedCall CallOn(LoggedCall::Kind kind, const Inode& file);
  LoggedCall CallOnName(LoggedCall::Kind kind, const Inode& file, const Inode* from,
                        const std::string& old_name, const Inode* to, const std::string& new_name);
  /// Returns the call's place in the log.
  size_t Add(LoggedCall call);
  /// It belongs to the last call.
  void Add(CallEffect effect);

  /// `thread` is 0 if the kernel has written the pages of a mapping.
  void Wrote(const Inode& file, off_t offset, std::string_view bytes, pid_t thread);
  void Resized(const Inode& file, LoggedCall::Kind kind = LoggedCall::kResize);
  void ChangedAttributes(const Inode& file);
  /// Logs a sync, and returns whether it is the one that fails.
  bool SyncFails(const Inode& file);

 private:
  const int output_;
  const size_t failing_sync_;
  size_t syncs_ = 0;
  pid_t last_writer_ = 0;
  std::string begun_line_;
  std::unordered_map<ino_t, FileId> ids_;
  DiskLog log_;
  std::atomic<size_t> calls_ = 0, bytes_ = 0;
};

}  // namespace cleave
