// Protects against runs that pass although nothing was tested.
#pragma once

#include "checkers/checker.h"

namespace cleave {

/// kVacuous if fewer than ten operations were ok, if a function was called and never ok (for cas, a
/// mismatch will do), if no transaction that writes was ok, if data was written and never read, or
/// if a requested fault was never proven. A proof is a fault that started without an error and took
/// effect while operations were open, and an ok operation that was called after its start. The
/// reason quotes the commonest error. O(operations).
CheckResult CheckVacuous(const History& history, const CheckOptions& options);

}  // namespace cleave
