// Expands the paths that `cleave check` was given, and refuses those that cannot be judged.
#pragma once

#include <string>
#include <vector>

namespace cleave {

/// Returns files, run directories and "-" (standard input) in the order given. A pattern (*, ?,
/// [a-z]) that is not itself a file is replaced by the files that it matches, sorted by name.
/// Throws UsageError for a path that does not exist, a pattern that matches nothing, a directory
/// that is not a run (unless `folders`: histories may be folders), and a second "-". All of this
/// happens before anything is judged, so that a typo in the last path does not cost an hour of
/// checking.
std::vector<std::string> ExpandPaths(const std::vector<std::string>& words, bool folders);

}  // namespace cleave
