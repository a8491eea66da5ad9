// The wall clock of a node: what the controller writes, and a program that reads it on the node.
#pragma once

#include <sys/types.h>
#include <time.h>

#include <filesystem>
#include <vector>

#include "harness/base/scoped_fd.h"
#include "harness/cluster/vdso/clock_page.h"

namespace cleave {

/// Owns the page through which the controller tells a node's programs the time. It is a file, so
/// that each program can map it.
class NodeClock {
 public:
  /// Opens or makes the file. Throws std::system_error.
  explicit NodeClock(std::filesystem::path file);
  ~NodeClock();
  NodeClock(const NodeClock&) = delete;
  NodeClock& operator=(const NodeClock&) = delete;

  const std::filesystem::path& file() const { return file_; }
  /// Of the file, for reading. It also works where a mount hides the path.
  int descriptor() const { return readable_.get(); }
  void Set(const ClockShift& shift);
  ClockShift Get() const { return ReadClockPage(page_); }
  /// Counts the calls of Set, by any process.
  uint32_t Version() const { return __atomic_load_n(&page_->version, __ATOMIC_ACQUIRE); }
  /// Blocks while the clock has this version.
  void AwaitChange(uint32_t version) const;
  /// Whether the process has mapped the page.
  bool IsSeenBy(pid_t pid) const;

 private:
  std::filesystem::path file_;
  ScopedFd readable_;
  ClockPage* page_;
};

/// The kernel's time in nanoseconds, also on a node.
int64_t TrueTime(clockid_t clock = CLOCK_REALTIME);

/// The first true time from `now` on at which the clock shows `deadline` or more.
int64_t TrueDeadline(const ClockShift& shift, int64_t deadline, int64_t now);

/// argv[1] that makes an executable read its clock: `PROGRAM internal-clock NANOSECONDS` reads it
/// several times within this span. Each line that it prints is a true time and the clock's offset.
inline constexpr const char* kReadClockCommand = "internal-clock";
bool IsClockReader(int argc, char** argv);
int ClockReaderMain(char** argv);

/// The lines that ClockReaderMain has printed.
std::vector<ClockReading> ReadClockLog(const std::filesystem::path& log);

}  // namespace cleave
