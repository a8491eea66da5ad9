// An anomaly that needs no fault ends every run early, and so hides what the faults would find.
#pragma once

#include "harness/record/anomaly_context.h"

namespace cleave {

/// `needs` is that of an anomaly's detail. Older runs have none.
inline bool NoFaultPreceded(const Json& needs) {
  const AnomalyContext::Names faults = ContextOf(needs).faults;
  return faults && faults->empty();
}

inline constexpr char kBeyondStaleReads[] =
    "If followers serve reads by design, look beyond that with --consistency eventual.";

}  // namespace cleave
