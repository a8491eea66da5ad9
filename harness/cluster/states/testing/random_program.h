// For tests: short sequences of calls on files, which a seed decides.
#pragma once

#include <filesystem>
#include <functional>
#include <string>

#include "harness/base/random.h"

namespace cleave {

/// Makes two folders and three files, of which one has two names.
void PlantFiles(const std::filesystem::path& folder);

/// Many of the calls fail, as those on names that do not exist. `between` follows each call.
/// Returns the calls in words.
std::string PlayRandomProgram(const std::filesystem::path& folder, Random& random,
                              const std::function<void()>& between = nullptr);

}  // namespace cleave
