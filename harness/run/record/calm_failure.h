// An anomaly that needs no fault ends every run early, and so hides what the faults would find.
#pragma once

#include "harness/base/json_at.h"

namespace cleave {

/// `needs` is that of an anomaly's detail. Older runs have none.
inline bool NoFaultPreceded(const Json& needs) {
  return needs.contains("faults") && ListAt(needs, "faults").empty();
}

inline constexpr char kBeyondStaleReads[] =
    "If followers serve reads by design, look beyond that with --consistency eventual.";

}  // namespace cleave
