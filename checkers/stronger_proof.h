// Linearizable registers keep every weaker level. The checkers of linearizability also allow
// values that repeat, which those of the weaker levels do not.
#pragma once

#include "checkers/checker.h"

namespace cleave {

/// The name of the checker that decides whether the registers of a history are linearizable.
/// O(operations).
const char* LinearizabilityChecker(const History& history);

/// If `checker` has left a level of registers undecided, tries for `timeout` to prove that the
/// history is linearizable. If that succeeds, `result` becomes valid.
void TryStrongerProof(std::string_view checker, const History& history, CheckOptions options,
                      std::chrono::milliseconds timeout, CheckResult* result);

}  // namespace cleave
