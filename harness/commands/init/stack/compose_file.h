// Reads a Compose file into JSON, as Compose sees it: with its merge keys and variables resolved.
#pragma once

#include <filesystem>
#include <set>
#include <string>

#include "harness/base/json.h"
#include "harness/commands/init/stack/variable_marks.h"

namespace cleave {

struct ComposeFile {
  /// Every scalar but null is a text. Marks stand for the values of .env and of the environment.
  Json json;
  VariableMarks marks;
  std::set<std::string> unset;  // the variables that had no value, and so became ""
};

/// Throws UsageError.
ComposeFile ReadComposeFile(const std::filesystem::path& file);

}  // namespace cleave
