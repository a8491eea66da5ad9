// Enumerates every history of three transactions with up to two operations each on two keys.
#pragma once

#include <functional>

#include "checkers/transactions/registers/isolation_history.h"

namespace cleave {

/// Calls `visit` for each history until it returns false. The transactions share sessions in every
/// possible way, and some have an unknown outcome. Of histories that differ only in the names of
/// their keys, only one is visited.
void ForEachTinyIsolationHistory(const std::function<bool(const IsolationHistory&)>& visit);

}  // namespace cleave
