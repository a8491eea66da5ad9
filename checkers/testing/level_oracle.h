// An oracle for every consistency model, written from the definitions in
// docs/reference/consistency-models.md. It tries every order of the transactions as the order of
// their versions. It does not know the lattice of models, so it can test that too.
#pragma once

#include <map>
#include <string>

#include "checkers/testing/level_facts.h"

namespace cleave {

/// By name: whether the model holds. O(transactions!).
std::map<std::string, bool> OracleLevels(const LevelHistory& history, const LevelFacts& facts);

}  // namespace cleave
