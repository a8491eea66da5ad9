// Protects against runs that pass although nothing was tested.
#pragma once

#include "checkers/checker.h"

namespace cleave {

/// kVacuous if fewer than ten operations were ok, if a function was called and never ok (for cas, a
/// mismatch will do), if no transaction that writes was ok, if data was written and never read, or
/// if a requested fault was never proven. A proof is a fault that started without an error and took
/// effect while operations were open, an ok write before its end, and an ok operation that was
/// called after its start. The reason quotes the commonest error. O(operations).
CheckResult CheckVacuous(const History& history, const CheckOptions& options);

/// The same for functions that a user has named. Any of them may read, and a refusal is an answer.
CheckResult JudgeVacuous(const History& history, const CheckOptions& options, bool own_functions);

}  // namespace cleave
