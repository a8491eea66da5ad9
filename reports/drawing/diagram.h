// Draws a space-time diagram of a few operations as SVG: each process is a row, and time runs to
// the right. The order of calls and returns is exact, but the distances are stretched so that every
// label is readable. A band marks each long gap, with its length.
#pragma once

#include <cstdint>
#include <map>
#include <span>
#include <string>
#include <vector>

#include "reports/drawing/register_values.h"
#include "reports/facts.h"

namespace cleave {

/// What the diagram says of the drawn operations besides their times. Operations are indices into
/// the history.
struct DiagramNotes {
  /// A valid order of some of them. The diagram numbers these, each at a moment inside its bar.
  std::vector<uint32_t> order;
  /// Those that cannot be right. The diagram highlights them.
  std::vector<uint32_t> accused;
  /// The text of a bar, if it is not what History::Describe says.
  std::map<uint32_t, std::string> labels = {};
  /// A row below the operations. Its positions must be events of those that are drawn.
  std::vector<RegisterValues> values = {};
};

inline constexpr size_t kMostDrawnOperations = 24;

/// `operations` are indices into the history. If there are more than `max_operations`, the diagram
/// says how many it leaves out. Active faults are bands above the operations. Returns "" if there
/// is nothing to draw.
std::string SpaceTimeDiagram(const History& history, std::span<const uint32_t> operations,
                             std::span<const FaultSpan> faults, const DiagramNotes& notes = {},
                             size_t max_operations = kMostDrawnOperations);

}  // namespace cleave
