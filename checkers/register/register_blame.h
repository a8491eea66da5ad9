// Chooses the operation that a register's anomaly accuses.
#pragma once

#include "checkers/register/register_zones.h"

namespace cleave {

struct ZoneBlame {
  ZoneViolation violation;
  /// Of kOverwritten: y may be stale as well as r, because nothing else orders their two writes.
  bool either = false;
};

/// Many operations can show that two blocks must precede each other. CheckZones cites the last
/// calls, which may be innocent reads of what a wrong cas has made. This returns the same
/// violation, but with the operation that first made the history impossible. O(n).
ZoneBlame AccuseFirstWrong(const RegisterKey& key, const ZoneViolation& violation);

}  // namespace cleave
