// Linearizable registers keep every weaker level. The checkers of linearizability also allow
// values that repeat, which those of the weaker levels do not.
#pragma once

#include "checkers/checker.h"

namespace cleave {

/// The name of the checker that decides whether the registers of a history are linearizable.
/// O(operations).
const char* LinearizabilityChecker(const History& history);

}  // namespace cleave
