// See node_clock.h.
#include "harness/cluster/clock/node_clock.h"

#include <fcntl.h>
#include <linux/futex.h>
#include <sched.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <time.h>

#include <algorithm>
#include <cmath>
#include <format>
#include <fstream>
#include <numeric>
#include <ranges>

#include "harness/base/scoped_fd.h"
#include "harness/cluster/calls/blocked_call.h"
#include "harness/run/nodes/private_files.h"

namespace cleave {
namespace {

constexpr int kReadings = 32;  // in a span
constexpr int kAttempts = 20;  // for each reading

/// The time that this program sees, as all programs read it.
int64_t ClockTime(clockid_t clock) {
  timespec time;
  clock_gettime(clock, &time);
  return FromTimespec(time);
}

/// Reads the clocks between two readings of the true time, and takes the attempt in which the least
/// time passed between these. The fault shifts only the wall clock, and the rate changes both.
ClockReading ReadOnce() {
  ClockReading best;
  int64_t least = INT64_MAX;
  for (int i = 0; i < kAttempts; ++i) {
    const int64_t before = TrueTime(), steady_before = TrueTime(CLOCK_MONOTONIC);
    const int64_t first = ClockTime(CLOCK_MONOTONIC), wall = ClockTime(CLOCK_REALTIME);
    const int64_t steady = std::midpoint(first, ClockTime(CLOCK_MONOTONIC));
    const int64_t steady_after = TrueTime(CLOCK_MONOTONIC), after = TrueTime();
    if (after - before >= least) continue;
    least = after - before;
    best.true_time = before + least / 2;
    best.lead = steady - std::midpoint(steady_before, steady_after);
    best.offset = wall - best.lead - best.true_time;
  }
  return best;
}

}  // namespace

NodeClock::NodeClock(std::filesystem::path file) : file_(std::move(file)) {
  const ScopedFd fd(Checked(open(file_.c_str(), O_RDWR | O_CREAT | O_CLOEXEC, 0644), file_));
  Checked(ftruncate(fd.get(), kClockFileSize), file_);
  readable_ = ScopedFd(Checked(open(file_.c_str(), O_RDONLY | O_CLOEXEC), file_));
  void* page = mmap(nullptr, kClockFileSize, PROT_READ | PROT_WRITE, MAP_SHARED, fd.get(), 0);
  if (page == MAP_FAILED) ThrowErrno("mapping " + file_.string());
  page_ = static_cast<ClockPage*>(page);
}

NodeClock::~NodeClock() { munmap(page_, kClockFileSize); }

void NodeClock::Set(const ClockShift& shift) {
  SetClockPage(page_, shift);
  syscall(SYS_futex, &page_->version, FUTEX_WAKE, INT32_MAX);
}

void NodeClock::SetRate(std::span<NodeClock* const> clocks, int rate) {
  if (clocks.empty()) return;
  const auto next_version = [&] {
    for (NodeClock* one : clocks)
      __atomic_add_fetch(&one->page_->gain_version, 1, __ATOMIC_SEQ_CST);
  };
  next_version();
  const ClockGain old = clocks.front()->page_->gain;
  const int64_t now = TrueTime(CLOCK_MONOTONIC), wall_time = TrueTime();
  for (NodeClock* one : clocks) {
    ClockPage& page = *one->page_;
    page.gain = {now, old.lead + (now - old.begin) * old.more, rate - 1};
    // A full list forgets its newest gain, so that old files keep their times.
    const uint32_t place = std::min(page.gains, ClockPage::kMostGains - 1);
    page.past[place] = {wall_time, page.gain.lead, page.gain.more};
    __atomic_store_n(&page.gains, place + 1, __ATOMIC_RELEASE);
  }
  next_version();
  for (NodeClock* one : clocks) one->Set(one->Get());
}

ClockLead NodeClock::Lead() const {
  return ReadLead(page_, [] { return TrueTime(CLOCK_MONOTONIC); }, sched_yield);
}

int64_t NodeClock::Shows(clockid_t clock) const {
  const int64_t now = TrueTime(clock);
  return now + (IsWallClock(clock) ? OffsetAt(Get(), now) : 0) + Lead().lead;
}

int64_t NodeClock::Reaches(clockid_t clock, int64_t deadline) const {
  // In this order, a delay between the readings makes the result later and never earlier.
  const ClockLead lead = Lead();
  const int64_t now = TrueTime(clock);
  const int64_t due = TrueDeadline(IsWallClock(clock) ? Get() : ClockShift(), deadline, now, lead);
  return clock == CLOCK_MONOTONIC ? due : due - now + TrueTime(CLOCK_MONOTONIC);
}

void TrueAlarm::Ring() {
  ++rings_;
  syscall(SYS_futex, &rings_, FUTEX_WAKE_PRIVATE, 1);
}

void TrueAlarm::Await(uint32_t rings, int64_t until) {
  const timespec length = ToTimespec(std::max<int64_t>(until - TrueTime(CLOCK_MONOTONIC), 0));
  syscall(SYS_futex, &rings_, FUTEX_WAIT_PRIVATE, rings, &length);
}

void NodeClock::AwaitChange(uint32_t version) const {
  while (Version() == version) syscall(SYS_futex, &page_->version, FUTEX_WAIT, version, nullptr);
}

bool NodeClock::IsSeenBy(pid_t pid, int proc) const {
  const std::filesystem::path run = file_.parent_path().parent_path().parent_path();
  const std::string in_view = kRunInView / file_.lexically_relative(run);
  const std::string real = weakly_canonical(file_);  // The kernel shows no link and no "..".
  const std::string maps =
      ReadLongProcFile(proc, std::format("{}{}/maps", proc == AT_FDCWD ? "/proc/" : "", pid));
  for (const auto part : std::views::split(maps, '\n')) {
    const std::string_view line(part);
    // Cleave's own processes map it for writing, and keep the true time.
    if (!line.contains(" r--s ")) continue;
    if (line.ends_with(real) || line.ends_with(in_view)) return true;
  }
  return false;
}

int64_t TrueTime(clockid_t clock) {
  TrueTimeRoom room = {};
  syscall(SYS_clock_gettime, clock, room.place());
  timespec time;
  memcpy(&time, room.place(), sizeof time);
  return FromTimespec(time);
}

int64_t TrueDeadline(const ClockShift& shift, int64_t deadline, int64_t now, ClockLead lead) {
  const auto reached = [&](int64_t offset, int64_t drift) {
    constexpr long double kNever = 8e18L;
    const long double gained = drift / 1e6L * (now - shift.begin);
    const long double left = static_cast<long double>(deadline) - now - lead.lead - offset - gained;
    const long double time = now + std::ceil(left / (lead.rate + drift / 1e6L));
    return static_cast<int64_t>(std::clamp<long double>(time, now, kNever));
  };
  const int64_t wrong = reached(shift.offset, shift.drift);
  if (shift.period == 0) return wrong;
  // A strobing clock is wrong in the even periods, and right in the odd ones.
  const auto next_in = [&](int parity, int64_t time) {
    const int64_t period = (time - shift.begin) / shift.period;
    return period % 2 == parity ? time : shift.begin + (period + 1) * shift.period;
  };
  return std::min(next_in(0, wrong), next_in(1, reached(0, 0)));
}

bool IsClockReader(int argc, char** argv) {
  return argc == 3 && strcmp(argv[1], kReadClockCommand) == 0;
}

int ClockReaderMain(char** argv) {
  const long span = atol(argv[2]);
  for (int i = 0; i < (span > 0 ? kReadings : 1); ++i) {
    // The span is in true time, which a sleep need not follow.
    const int64_t until = TrueTime(CLOCK_MONOTONIC) + (i > 0 ? span / kReadings : 0);
    while (TrueTime(CLOCK_MONOTONIC) < until) TrueAlarm().Await(0, until);
    const ClockReading reading = ReadOnce();
    printf("%ld %ld %ld\n", reading.true_time, reading.offset, reading.lead);
  }
  return 0;
}

std::vector<ClockReading> ReadClockLog(const std::filesystem::path& log) {
  std::vector<ClockReading> readings;
  std::ifstream file(log);
  for (ClockReading reading; file >> reading.true_time >> reading.offset >> reading.lead;) {
    readings.push_back(reading);
  }
  return readings;
}

}  // namespace cleave
