// The SHA-256 of files. The user's cache remembers each, so a server is read once, not once a run.
#pragma once

#include <filesystem>
#include <string>
#include <string_view>

#include "harness/base/json.h"

namespace cleave {

/// In hexadecimal, as sha256sum prints it.
std::string Sha256OfText(std::string_view text);
/// "" unless it is a regular file that can be read.
std::string Sha256OfFile(const std::filesystem::path& file);

}  // namespace cleave
