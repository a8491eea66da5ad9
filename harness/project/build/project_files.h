// Lists the files in the folder of a target file that may belong to the build.
#pragma once

#include <filesystem>
#include <vector>

#include "harness/project/build/code_files.h"

namespace cleave {

/// No file is in two lists, and none is the target file. The top of the project comes first.
struct ProjectFiles {
  CodeFiles named;  // by the target file's commands, or by a script that these name
  std::vector<std::filesystem::path> code, plain;
  std::vector<std::filesystem::path> of_packages;  // code that npm or pip has installed
  std::vector<std::filesystem::path> links = {};
};

/// Leaves out hidden folders, Cleave's results, and files without code above `most_plain` bytes.
ProjectFiles ListProject(const std::filesystem::path& target_file, const Json& description,
                         uintmax_t most_plain);

/// Whether it is the folder of a run, a search or a suite run.
bool HoldsResults(const std::filesystem::path& folder);

}  // namespace cleave
