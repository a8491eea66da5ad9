// Sorts out the updates whose completion has another value than their invocation.
#pragma once

#include <vector>

#include "harness/history/history.h"

namespace cleave {

/// Indices into History::operations(). A completion that only fills in what its invocation left
/// open, or that acknowledges with a value of another kind ("OK"), is in neither list.
struct ChangedUpdates {
  /// Writes whose completion has the stored value, e.g. with its revision. The reads show this:
  /// some return a value that only a completion has, and none one that only an invocation has.
  std::vector<uint32_t> stored;
  std::vector<uint32_t> contradicting;
  /// Beside stored values, a value was read that may be what a write of unknown outcome stored.
  bool stored_unknown = false;
};

/// O(1) if no update changed, otherwise O(operations + values).
ChangedUpdates FindChangedUpdates(const History& history);

}  // namespace cleave
