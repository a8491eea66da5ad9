// The target for a store that a JSON file describes. It runs the file's commands.
#pragma once

#include <filesystem>

#include "harness/run/target.h"

namespace cleave {

struct UserDescription;

/// The target that the file describes with this content. The file's settings are the target's
/// flags. Throws DescriptionError.
TargetInfo UserTarget(const std::filesystem::path& file, const Json& content,
                      const std::map<std::string, std::string>& settings = {});
/// The same for a description that has been read. Its row has no `with_flags`.
TargetInfo TargetOfDescription(const UserDescription& described);

}  // namespace cleave
