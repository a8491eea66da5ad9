// Explains what is wrong with a register's history, in sentences that a person can check against
// the operations. It also chooses the operation that an anomaly accuses.
#pragma once

#include "checkers/register/register_shrink.h"
#include "checkers/register/register_zones.h"
#include "harness/history/verdict.h"

namespace cleave {

/// Explains a zone violation of `key`. The anomaly's operations are impossible by themselves,
/// because the writer of every value that they mention is among them.
Anomaly ExplainZones(const History& history, const RegisterKey& key,
                     const ZoneViolation& violation);

/// Explains a shrunk frontier violation, as ExplainZones does if the evidence has unique values.
Anomaly ExplainEvidence(const History& history, const RegisterKey& key,
                        const RegisterEvidence& evidence);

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
