// The launcher's first build is not optimised. A command that knows that it needs speed lets the
// launcher build the optimised program, and starts again.
#pragma once

#include <string>
#include <vector>

namespace cleave {

/// The first step of a command. Its children do not learn of the launcher, so none of them replaces
/// the program in the middle of a suite.
void RememberLauncher(const std::vector<std::string>& words);

/// Returns only if there is no faster program to be had. Call it before any input or output.
void RequireOptimisedProgram(const std::string& because);
/// The same if these histories or runs are large. "-" is the standard input.
void RequireSpeedFor(const std::vector<std::string>& paths);

}  // namespace cleave
