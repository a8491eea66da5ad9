// The keys of a target file that give its nodes private files: see docs/reference/private-files.md.
#pragma once

#include "targets/described/description.h"
#include "targets/described/description_reader.h"

namespace cleave {

/// Call it after "start" and "private_tmp" are read.
void ReadPrivateFields(const DescriptionReader& in, UserDescription* out);

/// $HOME, or else the home of the user's account.
std::filesystem::path HomeOfUser();

/// Those of "shared_paths" in the content of a target file of any kind.
std::vector<std::filesystem::path> SharedPathsOfFile(const std::filesystem::path& file,
                                                     const Json& json);

}  // namespace cleave
