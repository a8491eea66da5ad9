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

/// `files` has a hash for each path. Returns the first path whose file is gone or has another
/// content now; "" if there is none.
std::string FirstChangedFile(const Json& files);

}  // namespace cleave
