// Searches that know their model, and so need far less time than those of search.h. Unlike a fast
// path, they have no bound but their budget, at which they throw OverBudget. Each may leave a
// history undecided.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "checkers/budget.h"
#include "checkers/object/model.h"
#include "harness/history/verdict.h"

namespace cleave {

/// It says nothing if it has neither.
struct GuidedResult {
  std::optional<std::vector<uint32_t>> order = std::nullopt;  // indices into ObjectHistory::ops
  std::optional<Anomaly> violation = std::nullopt;
};

/// For multi-register, which is strict serializability of transactions. It hands the object to the
/// search of rw-register. It finds no order if a value is written twice to a register.
GuidedResult SearchAsTransactions(const ObjectHistory& object, ValueId initial,
                                  const Budget& budget);

/// For a counter that only grows or only shrinks, by any amounts. It finds no violations.
GuidedResult SearchOneWayCounter(const ObjectHistory& object, ValueId initial,
                                 const Budget& budget);

/// For a stack whose values are unique, if the first guess of its fast path has failed. It finds no
/// violations.
GuidedResult SearchStackWithCrashedPops(const ObjectHistory& object, ValueId initial,
                                        const Budget& budget);

/// For linearizable-set. It tries only one order, and finds no violations.
GuidedResult SearchSetWithRemoves(const ObjectHistory& object, ValueId initial,
                                  const Budget& budget);

}  // namespace cleave
