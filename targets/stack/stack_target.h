// An application and its stores as one target. docs/applications.md is the guide.
#pragma once

#include <filesystem>

#include "harness/run/target.h"

namespace cleave {

/// The stack that the file describes with these settings. Throws DescriptionError.
TargetInfo StackTarget(const std::filesystem::path& file, const Json& content,
                       const std::map<std::string, std::string>& settings = {});

}  // namespace cleave
