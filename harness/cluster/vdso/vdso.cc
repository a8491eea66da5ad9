// The vDSO that programs get on a node whose clock can be changed. libc and the Go runtime find the
// functions of a vDSO by name, and call them to read the time without a system call. These ask the
// kernel's own vDSO, and add what the controller has written into the node's clock page.
//
// This file becomes a small ELF image of its own. It has no library, no writable memory and no
// relocations. replace_vdso.cc fills in `cleave_links` and maps the image into each program.
#include <sys/syscall.h>
#include <time.h>

#include "harness/cluster/vdso/clock_page.h"
#include "harness/cluster/vdso/links.h"

namespace {

constexpr int64_t kSecond = 1'000'000'000;

struct Time {  // timeval, or timespec
  int64_t seconds, fraction;
};

long SystemCall(long number, long first, long second) {
  long result;
  asm volatile("syscall"
               : "=a"(result)
               : "a"(number), "D"(first), "S"(second)
               : "rcx", "r11", "memory");
  return result;
}

// Volatile, because the compiler must not take it for a constant.
__attribute__((section(".links"), used)) const volatile cleave::VdsoLinks links asm("links") = {};

int ReadTrueTime(int clock, int64_t* nanoseconds) {
  const auto kernels = links.clock_gettime;
  cleave::TrueTimeRoom room;
  if (const int error = kernels(clock, room.place())) return error;
  Time time;
  __builtin_memcpy(&time, room.place(), sizeof time);
  *nanoseconds = time.seconds * kSecond + time.fraction;
  return 0;
}

int AddLeadOfFile(Time* time) {
  const int64_t stamp = time->seconds * kSecond + time->fraction;
  if (const int64_t lead = cleave::LeadAt(links.page, stamp); lead > 0) {
    *time = {(stamp + lead) / kSecond, (stamp + lead) % kSecond};
  }
  return 0;
}

int GetTime(int clock, Time* time) {
  const auto kernels = links.clock_gettime;
  if (clock == cleave::kClockOfFiles) return AddLeadOfFile(time);
  if (!cleave::FollowsRate(clock)) return kernels(clock, time);
  int64_t now = 0;
  if (const int error = ReadTrueTime(clock, &now)) return error;
  if (cleave::IsWallClock(clock)) now += cleave::OffsetAt(cleave::ReadClockPage(links.page), now);
  const auto steady = [] {
    int64_t nanoseconds = 0;
    ReadTrueTime(CLOCK_MONOTONIC, &nanoseconds);
    return nanoseconds;
  };
  now += cleave::ReadLead(links.page, steady, [] { SystemCall(SYS_sched_yield, 0, 0); }).lead;
  *time = {now / kSecond, now % kSecond};
  return 0;
}

}  // namespace

extern "C" {

// The name by which replace_vdso.cc finds them. The functions here use the local name, because an
// exported one would need a relocation.
extern const volatile cleave::VdsoLinks cleave_links __attribute__((alias("links")));

int __vdso_clock_gettime(int clock, Time* time) { return GetTime(clock, time); }

int __vdso_gettimeofday(Time* time, void* zone) {
  if (zone != nullptr) SystemCall(SYS_gettimeofday, 0, reinterpret_cast<long>(zone));
  if (time == nullptr) return 0;
  const int error = GetTime(CLOCK_REALTIME, time);
  time->fraction /= 1000;
  return error;
}

long __vdso_time(long* seconds) {
  Time time = {};
  GetTime(CLOCK_REALTIME_COARSE, &time);
  if (seconds != nullptr) *seconds = time.seconds;
  return time.seconds;
}

int __vdso_clock_getres(int clock, void* resolution) {
  return static_cast<int>(SystemCall(SYS_clock_getres, clock, reinterpret_cast<long>(resolution)));
}

long __vdso_getcpu(unsigned* cpu, unsigned* node, void* unused) {
  const auto kernels = links.getcpu;
  return kernels(cpu, node, unused);
}

}  // extern "C"
