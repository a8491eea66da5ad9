// Decides for lists what the classes of cycles leave open: models that ask for more than the
// absence of a class, the order of appends that nobody saw, and assumptions about keys.
#pragma once

#include <optional>

#include "checkers/transactions/level_judge.h"
#include "checkers/transactions/lists/append_history.h"

namespace cleave {

/// Judges `models` as for registers, with the orders of versions that the lists show, and tells
/// `verdict` of violations. The observations must have been checked. Returns nothing if the
/// committed appends to some key have no order. Throws OverBudget.
std::optional<JudgedLevels> JudgeAppendLevels(const AppendHistory& appends, const NameSet& models,
                                              const CheckOptions& options, const Budget& budget,
                                              ModelVerdict* verdict);

}  // namespace cleave
