// See node_clock.h.
#include "harness/cluster/node_clock.h"

#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <time.h>

#include <fstream>

#include "harness/base/scoped_fd.h"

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

/// The kernel's time, without the vDSO.
int64_t TrueTime() {
  timespec time;
  syscall(SYS_clock_gettime, CLOCK_REALTIME, &time);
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
  void* page = mmap(nullptr, kPageSize, PROT_READ | PROT_WRITE, MAP_SHARED, fd.get(), 0);
  if (page == MAP_FAILED) ThrowErrno("mapping " + file_.string());
  page_ = static_cast<ClockPage*>(page);
}

NodeClock::~NodeClock() { munmap(page_, kPageSize); }

bool NodeClock::IsSeenBy(pid_t pid) const {
  std::ifstream maps("/proc/" + std::to_string(pid) + "/maps");
  for (std::string line; std::getline(maps, line);) {
    if (line.ends_with(file_.string())) return true;
  }
  return false;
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
