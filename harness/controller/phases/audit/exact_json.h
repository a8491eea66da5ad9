// Reads the JSON of a dump without losing anything, and in linear time. The library's own parser
// rounds long numbers, lets a field replace an earlier one, and searches all fields for a new one.
#pragma once

#include "harness/base/json.h"

namespace cleave {

/// As in a history, a number that a double would round becomes a string of its digits. Throws
/// std::runtime_error with a clause that says what is wrong.
Json ParseExactJson(std::string_view text);

}  // namespace cleave
