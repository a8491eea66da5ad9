// Reads the arguments of a suite's row.
#pragma once

#include <string>
#include <vector>

#include "harness/base/json_reader.h"

namespace cleave {

/// A list of words, or a line that is split at spaces, with a shell's quotes and backslashes.
/// Nothing is expanded.
std::vector<std::string> SuiteWords(const JsonReader& row, const std::string& key);

}  // namespace cleave
