// The target for a store that a JSON file describes. It runs the file's commands.
#pragma once

#include <filesystem>

#include "harness/run/target.h"

namespace cleave {

/// The target that the file describes. The file's settings are the target's flags. Throws
/// DescriptionError.
TargetInfo UserTarget(const std::filesystem::path& file,
                      const std::map<std::string, std::string>& settings = {});

}  // namespace cleave
