// The test of the target `directory`, from --setup to the failed states. All of this needs private
// namespaces, and must be called by the first thread of the process.
#pragma once

#include "harness/controller/directory/workspace.h"
#include "harness/record/directory_record.h"

namespace cleave {

struct CrashSearch {
  DirectoryRecord record;
  std::vector<std::string> warnings = {};
  std::string error = {};  // why no crash could be tried, or the search could not go on
  bool interrupted = false;
};

/// Keeps the failed states in the data folder of `run`. `progress` is called five times a second.
CrashSearch SearchCrashes(const WorkspaceOptions& options, const std::filesystem::path& run,
                          const std::function<void(const DirectoryRecord&)>& progress);

/// Runs the check or the dump on a copy of each folder that a search has kept.
std::vector<CheckedState> CheckSavedStates(const WorkspaceOptions& options,
                                           const std::vector<std::filesystem::path>& folders);

}  // namespace cleave
