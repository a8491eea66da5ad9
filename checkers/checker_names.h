// The names of all checkers, for messages that suggest one.
#pragma once

#include <string>
#include <vector>

#include "checkers/checker.h"

namespace cleave {

/// The names that --model accepts: every checker, then the aliases.
inline std::vector<std::string> CheckerNames() {
  std::vector<std::string> names;
  for (const CheckerInfo& checker : Checkers()) names.push_back(checker.name);
  for (const CheckerAlias& alias : CheckerAliases()) names.emplace_back(alias.alias);
  return names;
}

}  // namespace cleave
