// Reduces a history that the frontier found impossible to a few operations that show why. Every
// step keeps a possible history possible. So if the few operations are impossible, the whole
// history is. Operations that only observed the register may always go. An operation that changed
// it may go if no remaining operation can have seen the change. LeaveOutParts
// (checkers/fewest_that.h) chooses the parts to leave out. The operations of a part that may not go
// stay, and are tried again later.
#pragma once

#include <vector>

#include "checkers/register/register_frontier.h"
#include "checkers/register/register_ops.h"

namespace cleave {

struct RegisterEvidence {
  std::vector<RegisterOp> ops;  // in call order; not linearizable by themselves
  FrontierResult result;        // of checking `ops`; `failed` is an index into them
};

/// Shrinks a violation that CheckFrontier found in key.ops. The search failed at the return of
/// `violation.failed`, so the prefix that ends there is the shortest impossible one. When
/// the time is over, it returns the best evidence so far.
RegisterEvidence ShrinkViolation(const RegisterKey& key, const FrontierResult& violation,
                                 const FrontierBounds& bounds);

/// One shrinking step, public for its test. Returns the operations (in call order) without the
/// observations called before `since`, and without changes that were overwritten before any
/// remaining operation looked at the register. O(n).
std::vector<RegisterOp> WindowSince(const std::vector<RegisterOp>& ops, Position since);

/// Another step: only the operations that write or ask for `value`, and before each that asks, the
/// latest write of another value. Returns all operations if a cas makes the value. O(n log n).
std::vector<RegisterOp> AboutValue(const std::vector<RegisterOp>& ops, uint32_t value);

/// Whether the change ops[w] may be left out, because no other operation can see it. O(n²).
bool Unseen(const std::vector<RegisterOp>& ops, size_t w);

}  // namespace cleave
