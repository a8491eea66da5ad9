// Selects the operations and faults that a page shows one by one, if a run has too many for it.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "harness/history/faults/fault_spans.h"
#include "harness/record/results.h"

namespace cleave {

/// The operations from `begin` to before `end`, as indices into History::operations().
struct OperationWindow {
  size_t begin = 0, end = 0;
};

struct Selection {
  std::vector<OperationWindow> windows;  // ascending and apart; nothing is missing inside them
  std::vector<uint32_t> operations;      // ascending
  bool every_fault = true;               // whether each event of the nemesis has a window
};

/// Selects all operations if there are at most `most`. Otherwise it spends `most` on windows around
/// the anomalies of `results`, the events of the nemesis, and both ends of the run. It adds the
/// operations that reach into a window, and the nearest ones on each anomaly's key.
/// O(operations × anomalies) at worst.
Selection SelectOperations(const History& history, const Judgement& results, size_t most);

/// Selects at most `most` faults, as ascending indices. The faults nearest to an anomaly come
/// first, then those that failed or never healed, then the others, evenly spread over the run.
std::vector<size_t> SelectFaults(const History& history, const Judgement& results,
                                 const std::vector<FaultSpan>& faults, size_t most);

/// The limit of a table that grows with the run.
inline constexpr size_t kMostTableRows = 300;
/// Says in HTML `which` of its `rows` such a table shows; "" if it shows all.
std::string RowsNote(size_t rows, const std::string& which);

}  // namespace cleave
