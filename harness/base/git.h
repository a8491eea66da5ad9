// Asks git about the user's project. It only reads, and takes no lock that the user's git may want.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

namespace cleave {

/// What git prints in this folder; "" without git or a repository.
std::string GitOutput(const std::filesystem::path& folder, std::vector<std::string> arguments);

}  // namespace cleave
