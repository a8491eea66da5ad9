// The lines of a Procfile.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

namespace cleave {

struct Procfile {
  std::vector<std::string> names, commands;
};

/// Throws UsageError.
Procfile ReadProcfile(const std::filesystem::path& file);

}  // namespace cleave
