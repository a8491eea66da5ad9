// Lets the runs of a shrink wait less for the replicas than the target's "patience" says.
#pragma once

#include <cstdint>

namespace cleave {

/// Nanoseconds after which the audits of this process report replicas that differ and stand still.
/// That may be mere lag, so such a run only guides a shrink, and proves nothing.
inline int64_t& HasteOfAudits() {
  static int64_t haste = INT64_MAX;
  return haste;
}

/// Keys of the audit's record: for how long the replicas took to come to rest, and for how long a
/// difference must stand still.
inline constexpr char kSettledMs[] = "settled_ms", kPatienceMs[] = "patience_ms";

}  // namespace cleave
