// Guesses against which model a history from another tool should be checked.
#pragma once

#include <string>

#include "harness/history/history.h"

namespace cleave {

/// Returns the name of a checker, or "" if functions and values suggest none. O(operations, plus
/// micro-operations up to the first append).
std::string GuessModel(const History& history);

/// Whether every value is a pair [key value], as jepsen.independent writes it. A read that asks for
/// [key null] shows it, because reads of one object ask for nothing. So does [key transaction].
bool LooksIndependent(const History& history);

}  // namespace cleave
