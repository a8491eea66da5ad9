// Writes whole files.
#pragma once

#include <filesystem>
#include <string_view>

namespace cleave {

/// Throws std::system_error with the file's path and the reason.
void WriteFile(const std::filesystem::path& file, std::string_view text);

/// Writes FILE.new and renames it. If the process is killed or the disk is full, the old content
/// stays, and nobody ever reads a part of the new one. Throws like WriteFile.
void ReplaceFile(const std::filesystem::path& file, std::string_view text);

}  // namespace cleave
