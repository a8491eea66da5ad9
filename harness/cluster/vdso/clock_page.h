// The memory through which the controller sets the clocks of a node. The controller and every
// process on the node map the same file. Compiled into the vDSO too, so it uses no library.
#pragma once

#include <time.h>

#include "harness/run/faults/clock_shift.h"

namespace cleave {

/// What faster time adds to all clocks, in nanoseconds. All nodes of a run have the same.
struct ClockGain {
  int64_t begin = 0;  // the true monotonic time at which the rate was set
  int64_t lead = 0;   // at that moment
  int64_t more = 0;   // the rate, less 1
};

/// How far faster time has put the clocks ahead at a moment, and how fast they run then.
struct ClockLead {
  int64_t lead = 0, rate = 1;
};

inline bool IsWallClock(int clock) {
  return clock == CLOCK_REALTIME || clock == CLOCK_REALTIME_COARSE || clock == CLOCK_TAI ||
         clock == CLOCK_REALTIME_ALARM;
}

/// All clocks do but those that count processor time.
inline bool FollowsRate(int clock) {
  return clock >= 0 && clock <= CLOCK_TAI && clock != CLOCK_PROCESS_CPUTIME_ID &&
         clock != CLOCK_THREAD_CPUTIME_ID;
}

/// The file of a ClockPage has this size. Only the part that is in use takes memory.
inline constexpr long kClockFileSize = 1 << 18;
/// With this id, the vDSO's clock_gettime turns the true time in its argument into the nodes' time.
inline constexpr int kClockOfFiles = 0x66696c65;

/// Readers of the shift never wait for its writer: it fills the slot that nobody reads, and then
/// publishes it with a new version. Readers of the gain do wait. Otherwise one could apply a high
/// rate to a moment after its end, and its next reading would go back.
struct ClockPage {
  uint32_t version;  // the current slot is version % 2
  ClockShift slots[2];
  uint32_t gain_version;  // odd while the gain changes
  ClockGain gain;
  uint64_t ended_waits;  // that launchers have ended before the kernel would have
  /// Each gain so far, with `begin` on the true wall clock, by which the kernel stamps files.
  static constexpr uint32_t kMostGains = 10'000;
  uint32_t gains;
  ClockGain past[kMostGains];
};
static_assert(sizeof(ClockPage) <= kClockFileSize);

/// The lead that the clocks had at this true time.
inline int64_t LeadAt(const ClockPage* page, int64_t wall_time) {
  const uint32_t gains = __atomic_load_n(&page->gains, __ATOMIC_ACQUIRE);
  uint32_t before = 0;  // how many gains began before it
  for (uint32_t end = gains; before < end;) {
    const uint32_t middle = (before + end) / 2;
    page->past[middle].begin <= wall_time ? before = middle + 1 : end = middle;
  }
  if (before == 0) return 0;
  const ClockGain& gain = page->past[before - 1];
  const int64_t lead = gain.lead + (wall_time - gain.begin) * gain.more;
  return before < gains && page->past[before].lead < lead ? page->past[before].lead : lead;
}

/// Room for a timespec that clock_gettime(2) fills with the true time, even on a node. The node's
/// seccomp filter knows it by its odd address. No other mark would pass through the kernel's vDSO,
/// which makes that system call if it cannot read the clock source itself.
struct TrueTimeRoom {
  static constexpr uint32_t kMark = 5;  // the address modulo 8
  void* place() { return bytes + kMark; }
  alignas(8) char bytes[24];
};

inline void SetClockPage(ClockPage* page, const ClockShift& shift) {
  const uint32_t next = page->version + 1;
  page->slots[next % 2] = shift;
  __atomic_store_n(&page->version, next, __ATOMIC_SEQ_CST);
}

/// Reads again if the page was set meanwhile, because the slot may have been reused.
inline ClockShift ReadClockPage(const ClockPage* page) {
  for (;;) {
    const uint32_t version = __atomic_load_n(&page->version, __ATOMIC_ACQUIRE);
    const ClockShift shift = page->slots[version % 2];
    __atomic_thread_fence(__ATOMIC_ACQUIRE);
    if (__atomic_load_n(&page->version, __ATOMIC_RELAXED) == version) return shift;
  }
}

/// `steady` returns the true monotonic time, and `yield` lets the writer run.
template <class Steady, class Yield>
ClockLead ReadLead(const ClockPage* page, const Steady& steady, const Yield& yield) {
  for (;; yield()) {
    const uint32_t version = __atomic_load_n(&page->gain_version, __ATOMIC_ACQUIRE);
    const ClockGain gain = page->gain;
    const int64_t lead = gain.lead + (gain.more == 0 ? 0 : (steady() - gain.begin) * gain.more);
#ifdef __x86_64__
    if (gain.more != 0) asm volatile("lfence" ::: "memory");  // A load could overtake rdtsc.
#endif
    __atomic_thread_fence(__ATOMIC_ACQUIRE);
    if (version % 2 == 0 && __atomic_load_n(&page->gain_version, __ATOMIC_RELAXED) == version) {
      return {lead, gain.more + 1};
    }
  }
}

}  // namespace cleave
