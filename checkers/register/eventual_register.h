// Checks registers whose replicas promise only to agree in the end.
#pragma once

#include "checkers/checker.h"

namespace cleave {

/// A read may return any value that was written before it returned. The final reads (history_end.h)
/// of a key must agree, on a value that was not knowingly replaced (replaced_value.h). At
/// kConvergent, any written value may win. Unknown without a final read. O(operations).
CheckResult CheckEventualRegister(const History& history, const CheckOptions& options);

}  // namespace cleave
