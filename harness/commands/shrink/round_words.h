// Tells the rounds that are left of a storm of leaders.
#pragma once

#include <string>
#include <vector>

#include "harness/base/json.h"

namespace cleave {

/// "storm of leaders without kill, which …". `value` is that of the storm's start.
std::string LeaderStormInWords(const Json& value);

/// A line for each of the storm's "rounds", as they are planned for so many members.
std::vector<std::string> RoundsInWords(const Json& value, int members);

}  // namespace cleave
