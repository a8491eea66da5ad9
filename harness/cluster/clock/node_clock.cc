// See node_clock.h.
#include "harness/cluster/clock/node_clock.h"

#include <fcntl.h>
#include <linux/futex.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <time.h>

#include <algorithm>
#include <cmath>
#include <fstream>

#include "harness/base/scoped_fd.h"
#include "harness/run/nodes/private_files.h"

namespace cleave {
namespace {

constexpr size_t kPageSize = 4096;
constexpr int kReadings = 32;  // in a span
constexpr int kAttempts = 20;  // for each reading

int64_t Nanoseconds(const timespec& time) { return time.tv_sec * 1'000'000'000 + time.tv_nsec; }

/// The time that this program sees, as all programs read it.
int64_t ClockTime() {
  timespec time;
  clock_gettime(CLOCK_REALTIME, &time);
  return Nanoseconds(time);
}

/// Reads the clock between two readings of the true time, and takes the attempt in which the least
/// time passed between these.
ClockReading ReadOnce() {
  ClockReading best;
  int64_t least = INT64_MAX;
  for (int i = 0; i < kAttempts; ++i) {
    const int64_t before = TrueTime(), clock = ClockTime(), after = TrueTime();
    if (after - before >= least) continue;
    least = after - before;
    best.true_time = before + least / 2;
    best.offset = clock - best.true_time;
  }
  return best;
}

}  // namespace

NodeClock::NodeClock(std::filesystem::path file) : file_(std::move(file)) {
  const ScopedFd fd(Checked(open(file_.c_str(), O_RDWR | O_CREAT | O_CLOEXEC, 0644), file_));
  Checked(ftruncate(fd.get(), kPageSize), file_);
  readable_ = ScopedFd(Checked(open(file_.c_str(), O_RDONLY | O_CLOEXEC), file_));
  void* page = mmap(nullptr, kPageSize, PROT_READ | PROT_WRITE, MAP_SHARED, fd.get(), 0);
  if (page == MAP_FAILED) ThrowErrno("mapping " + file_.string());
  page_ = static_cast<ClockPage*>(page);
}

NodeClock::~NodeClock() { munmap(page_, kPageSize); }

void NodeClock::Set(const ClockShift& shift) {
  SetClockPage(page_, shift);
  syscall(SYS_futex, &page_->version, FUTEX_WAKE, INT32_MAX);
}

void NodeClock::AwaitChange(uint32_t version) const {
  while (Version() == version) syscall(SYS_futex, &page_->version, FUTEX_WAIT, version, nullptr);
}

bool NodeClock::IsSeenBy(pid_t pid) const {
  const std::filesystem::path run = file_.parent_path().parent_path().parent_path();
  const std::string in_view = kRunInView / file_.lexically_relative(run);
  std::ifstream maps("/proc/" + std::to_string(pid) + "/maps");
  for (std::string line; std::getline(maps, line);) {
    if (line.ends_with(file_.string()) || line.ends_with(in_view)) return true;
  }
  return false;
}

int64_t TrueTime(clockid_t clock) {
  TrueTimeRoom room = {};
  syscall(SYS_clock_gettime, clock, room.place());
  timespec time;
  memcpy(&time, room.place(), sizeof time);
  return Nanoseconds(time);
}

int64_t TrueDeadline(const ClockShift& shift, int64_t deadline, int64_t now) {
  constexpr long double kNever = 8e18L;
  const long double shown = static_cast<long double>(deadline) - shift.offset - shift.begin;
  const long double reached = shift.begin + std::ceil(shown / (1 + shift.drift / 1e6L));
  const auto wrong = static_cast<int64_t>(std::clamp<long double>(reached, now, kNever));
  if (shift.period == 0) return wrong;
  // A strobing clock is wrong in the even periods, and right in the odd ones.
  const auto next_in = [&](int parity, int64_t time) {
    const int64_t period = (time - shift.begin) / shift.period;
    return period % 2 == parity ? time : shift.begin + (period + 1) * shift.period;
  };
  return std::min(next_in(0, wrong), next_in(1, std::max(now, deadline)));
}

bool IsClockReader(int argc, char** argv) {
  return argc == 3 && strcmp(argv[1], kReadClockCommand) == 0;
}

int ClockReaderMain(char** argv) {
  const long span = atol(argv[2]);
  const timespec pause = {span / kReadings / 1'000'000'000, span / kReadings % 1'000'000'000};
  for (int i = 0; i < (span > 0 ? kReadings : 1); ++i) {
    if (i > 0) nanosleep(&pause, nullptr);
    const ClockReading reading = ReadOnce();
    printf("%ld %ld\n", reading.true_time, reading.offset);
  }
  return 0;
}

std::vector<ClockReading> ReadClockLog(const std::filesystem::path& log) {
  std::vector<ClockReading> readings;
  std::ifstream file(log);
  for (ClockReading reading; file >> reading.true_time >> reading.offset;) {
    readings.push_back(reading);
  }
  return readings;
}

}  // namespace cleave
