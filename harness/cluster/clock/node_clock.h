// The clocks of a node: what the controller writes, and a program that reads it on the node.
#pragma once

#include <fcntl.h>
#include <sys/types.h>
#include <time.h>

#include <atomic>
#include <chrono>
#include <filesystem>
#include <span>
#include <vector>

#include "harness/base/scoped_fd.h"
#include "harness/cluster/vdso/clock_page.h"

namespace cleave {

/// Beside a clock's file. It gets a line for each program that faster time has not reached.
inline constexpr char kUnreachedFile[] = "unreached.txt";

inline constexpr int64_t kNeverSeconds = 7'000'000'000;  // More would overflow as nanoseconds.

inline bool IsSkewed(const ClockShift& shift) { return shift.offset != 0 || shift.drift != 0; }
inline timespec ToTimespec(int64_t time) { return {time / 1'000'000'000, time % 1'000'000'000}; }
inline int64_t FromTimespec(timespec time) { return time.tv_sec * 1'000'000'000 + time.tv_nsec; }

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
  /// From one moment on, all these run `rate` times as fast as true time. They must have had the
  /// same rates until now. The rate is at least 1.
  static void SetRate(std::span<NodeClock* const> clocks, int rate);
  ClockLead Lead() const;
  bool IsChanged() const { return IsSkewed(Get()) || Lead().lead != 0; }
  /// What programs read now from this clock of the kernel's, in nanoseconds.
  int64_t Shows(clockid_t clock) const;
  /// The true monotonic time at which it shows the deadline, unless it is changed before.
  int64_t Reaches(clockid_t clock, int64_t deadline) const;
  void CountEndedWait() { __atomic_add_fetch(&page_->ended_waits, 1, __ATOMIC_RELAXED); }
  uint64_t EndedWaits() const { return __atomic_load_n(&page_->ended_waits, __ATOMIC_RELAXED); }
  /// Counts the calls of Set and SetRate, by any process.
  uint32_t Version() const { return __atomic_load_n(&page_->version, __ATOMIC_ACQUIRE); }
  /// Blocks while the clock has this version.
  void AwaitChange(uint32_t version) const;
  /// Whether the process reads its time from the page. `proc` may be a descriptor of /proc.
  bool IsSeenBy(pid_t pid, int proc = AT_FDCWD) const;

 private:
  std::filesystem::path file_;
  ScopedFd readable_;
  ClockPage* page_;
};

/// The kernel's time in nanoseconds, also on a node.
int64_t TrueTime(clockid_t clock = CLOCK_REALTIME);

/// TrueTime for the launcher's own measurements, whose other readings its filter may hold.
inline std::chrono::steady_clock::time_point TrueSteadyTime() {
  return std::chrono::steady_clock::time_point(std::chrono::nanoseconds(TrueTime(CLOCK_MONOTONIC)));
}

/// Lets a thread of the launcher sleep. The filter would hold the wait of a condition variable.
class TrueAlarm {
 public:
  uint32_t rings() const { return rings_; }
  void Ring();
  /// Blocks while `rings` is up to date, and at most until this true monotonic time.
  void Await(uint32_t rings, int64_t until);

 private:
  std::atomic<uint32_t> rings_ = 0;
};

/// The first true time from `now` on at which the clock shows `deadline` or more.
int64_t TrueDeadline(const ClockShift& shift, int64_t deadline, int64_t now, ClockLead lead = {});

/// argv[1] that makes an executable read its clock: `PROGRAM internal-clock NANOSECONDS` reads it
/// several times within this span. Each line that it prints is a ClockReading.
inline constexpr const char* kReadClockCommand = "internal-clock";
bool IsClockReader(int argc, char** argv);
int ClockReaderMain(char** argv);

/// The lines that ClockReaderMain has printed.
std::vector<ClockReading> ReadClockLog(const std::filesystem::path& log);

}  // namespace cleave
