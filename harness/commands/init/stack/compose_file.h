// Reads a Compose file into JSON, as Compose sees it: with its merge keys and variables resolved.
#pragma once

#include <filesystem>
#include <set>
#include <string>

#include "harness/base/json.h"

namespace cleave {

struct ComposeFile {
  Json json;                        // every scalar but null is a text
  std::set<std::string> variables;  // whose values came from .env or from the environment
  std::set<std::string> unset;      // those that had no value, and so became ""
};

/// Throws UsageError.
ComposeFile ReadComposeFile(const std::filesystem::path& file);

}  // namespace cleave
