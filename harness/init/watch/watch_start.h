// Runs the start commands once, with private files, processes and network, and finds their servers.
#pragma once

#include "harness/init/watch/seen_program.h"

namespace cleave {

struct WatchedLines {
  std::vector<std::string> lines = {};
  std::vector<int> ports = {};   // on which some server should listen in the end
  std::chrono::seconds lead{0};  // of the first line's server
  bool can_serve = true;         // false if the lines have placeholders that only a run can fill
};

/// Call it on the stage of a rehearsal. The lines run in the working directory.
/// Throws std::runtime_error.
SeenStart WatchStart(const WatchedLines& watched, const std::filesystem::path& scratch);

}  // namespace cleave
