// Linearizable registers keep every weaker level. The checkers of linearizability also allow
// values that repeat, which those of the weaker levels do not.
#pragma once

#include "checkers/checker.h"

namespace cleave {

/// The name of the checker that decides whether the registers of a history are linearizable.
/// O(operations).
const char* LinearizabilityChecker(const History& history);

/// Runs CheckIfReadable. If that leaves a level of registers undecided, the last tenth of the time
/// goes to a proof that the history is linearizable, which makes the result valid.
CheckResult CheckOrProveStronger(const CheckerInfo& checker, const History& history,
                                 const CheckOptions& options);

}  // namespace cleave
