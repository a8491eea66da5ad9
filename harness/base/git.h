// Asks git about the user's project. It only reads, and takes no lock that the user's git may want.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

namespace cleave {

/// What git prints in this folder; "" without git or a repository. `error` gets the first line of
/// its complaint.
std::string GitOutput(const std::filesystem::path& folder, std::vector<std::string> arguments,
                      std::string* error = nullptr);

}  // namespace cleave
