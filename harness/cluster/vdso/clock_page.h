// The memory through which the controller sets the wall clock of a node. The controller and every
// process on the node map the same file. Compiled into the vDSO too, so it uses no library.
#pragma once

#include "harness/run/faults/clock_shift.h"

namespace cleave {

/// Written by one process. Readers never wait for the writer: it fills the slot that nobody reads,
/// and then publishes it with a new version.
struct ClockPage {
  uint32_t version;  // the current slot is version % 2
  ClockShift slots[2];
};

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

}  // namespace cleave
