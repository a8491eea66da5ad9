// The rule for all models: a model reads a value exactly, or the verdict is unknown and names the
// event. A checker that passed over what it cannot read would call any history valid.
#pragma once

#include <string>
#include <vector>

#include "checkers/checker.h"

namespace cleave {

/// What a model cannot read in a history.
struct UnreadEvents {
  std::string why = {};  // names the first such event; "" if the model reads everything
  /// The operations, if all of them have only an unread answer, and one that only constrains (see
  /// Signature). Otherwise none.
  std::vector<uint32_t> answers = {};
};

/// Compares every operation with the signatures of the checker. O(operations), plus the parts of
/// values that the shapes look at.
UnreadEvents FindUnread(std::string_view checker, const History& history);

/// Runs the checker if it reads the whole history. Otherwise the verdict is unknown, unless the
/// checker finds an anomaly that the unread answers cannot explain.
CheckResult CheckIfReadable(const CheckerInfo& checker, const History& history,
                            const CheckOptions& options);

}  // namespace cleave
