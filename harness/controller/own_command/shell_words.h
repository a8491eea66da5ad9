// Chooses the shell for a user's line. A pipe hides the failure of all its commands but the last,
// as in `./test | tee log`, and sh cannot tell of that. So bash runs a line that has a pipe.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

namespace cleave {

bool HasPipe(std::string_view line);

/// If the last pipeline hides a failure, the line exits with its code. If an earlier one does, the
/// line goes on as in sh, and writes that code into the file `note`.
std::vector<std::string> ShellWords(const std::string& line, const std::filesystem::path& note);

}  // namespace cleave
