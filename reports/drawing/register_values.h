// The values that a register could hold between the few operations of a proof.
#pragma once

#include <span>
#include <vector>

#include "harness/history/history.h"

namespace cleave {

/// Between these two events, the operations allow the register only these values.
struct RegisterValues {
  Position from = 0, to = 0;
  std::vector<ValueId> values;
  bool or_newer = false;  // Writes that the proof leaves out may have followed them.
};

/// Begins once the operations have settled the value, and ends when `wrong` returns. It is empty
/// unless these are reads, writes and cas of one key, and their values rule out the result of
/// `wrong`. This is Wing and Gong's search, event by event. It gives up on many open operations.
std::vector<RegisterValues> ValuesOfRegister(const History& history,
                                             std::span<const uint32_t> operations, uint32_t wrong);

}  // namespace cleave
