// Writes the DiskLog of a disk. FUSE sees what a tracer of system calls does not: mapped pages,
// io_uring, and every process.
#pragma once

#include <atomic>
#include <set>
#include <string_view>
#include <unordered_map>

#include "harness/cluster/disk/disk_log.h"
#include "harness/cluster/disk/inode.h"

namespace cleave {

/// A folder in the root of a recording disk, if somebody has made it there. No listing shows it,
/// and the log has only the files that programs move out of it.
inline constexpr char kTemporaryFolder[] = ".cleave-tmp";

/// Strikes the call that an earlier log of the same program has with this `file` and `number`. That
/// still fits if names are random, or if another file gets more writes this time.
struct DiskFault {
  enum Kind : uint8_t {
    kNone,
    kFailedSync,
    kFailedWrite,  // with EIO
    kShortWrite,   // takes only `kept` bytes
    kFullDisk,     // from this write on
    kKill,         // in place of this sync
  };
  Kind kind = kNone;
  FileId file = kNoFile;
  uint32_t number = 0;
  off_t kept = 0;
  bool evicts = true;  // the pages of a failed sync, when their file is closed
};

/// Only the disk's thread uses it while the disk lives, apart from its atomic members.
class DiskRecorder {
 public:
  enum class SyncFate : uint8_t { kDone, kFails, kSkipped };
  /// Of a write.
  struct Room {
    off_t end;
    int error = 0;       // if it is cut off before its first byte
    bool fills = false;  // the disk is full from now on
  };

  /// `output` is a descriptor that does not block, with what the program prints; or -1.
  explicit DiskRecorder(int output = -1, DiskFault fault = {}) : output_(output), fault_(fault) {}

  int output() const { return output_; }
  /// To be called before each request, so that lines and calls keep their order.
  void TakeOutput();
  /// Also takes a last line that has no end.
  DiskLog Finish();
  /// Logs that another command begins. A last line without its end gets one.
  void Restart(size_t life);
  /// The lines so far.
  std::string Lines() const;
  size_t calls() const { return calls_; }
  size_t bytes() const { return bytes_; }
  /// Whether the fault has taken effect.
  bool struck() const { return struck_; }
  bool evicts() const { return fault_.evicts; }
  /// The group of processes that DiskFault::kKill ends.
  void set_group(pid_t group) { group_ = group; }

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
  /// ext4's journal has the calls that were logged until then.
  void Committed(std::chrono::steady_clock::time_point until);

  /// Counts a program's write, and tells what the fault leaves of it.
  Room WillWrite(const Inode& file, ByteRange range);
  /// `thread` is 0 if the kernel has written the pages of a mapping.
  void Wrote(const Inode& file, off_t offset, std::string_view bytes, pid_t thread);
  void Punched(const Inode& file, ByteRange range);
  void Refused(const Inode& file, const char* verb, int error, ByteRange range = {0, 0});
  void Resized(const Inode& file, LoggedCall::Kind kind = LoggedCall::kResize);
  void ChangedAttributes(const Inode& file);
  /// Notes the time of the file's last modification.
  void Touched(const Inode& file);
  /// Counts a sync, and logs it unless its caller is killed.
  SyncFate WillSync(const Inode& file, pid_t caller);

 private:
  void EndLine();

  const int output_;
  const DiskFault fault_;
  std::map<FileId, uint32_t> writes_, syncs_;
  std::optional<off_t> end_of_short_write_;  // until it is reached
  std::set<pid_t> writers_;
  pid_t last_writer_ = 0;
  FileId temporary_ = kNoFile;
  std::string begun_line_;
  std::unordered_map<ino_t, FileId> ids_;
  DiskLog log_;
  std::vector<std::chrono::steady_clock::time_point> times_;  // of the calls
  std::atomic<size_t> calls_ = 0, bytes_ = 0;
  std::atomic<bool> struck_ = false;
  std::atomic<pid_t> group_ = 0;
};

}  // namespace cleave
