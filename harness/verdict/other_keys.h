// Recognises a read of another key's value. The checkers cannot, because they see each key alone.
#pragma once

#include "harness/history/history.h"
#include "harness/history/verdict.h"

namespace cleave {

/// kNoValue unless the operation is a write or a cas.
ValueId ValueStoredBy(const History& history, const Operation& op);

/// Names the other key in an anomaly about a value that its own key never had. The anomaly keeps
/// its name. O(operations) for such an anomaly.
void ExplainByOtherKey(const History& history, Anomaly* anomaly);

}  // namespace cleave
