// What `cleave replay --compare` compares: the build that has failed and today's, on which test.
#pragma once

#include <map>

#include "harness/commands/shrink/original.h"
#include "harness/commands/shrink/places.h"
#include "harness/plan/plan.h"

namespace cleave {

struct TwoBuilds {
  std::map<std::string, std::string> old_files, new_files;  // see Plan::replaced_files
  bool may_be_same = false;        // only the fingerprints of their runs can tell
  std::vector<std::string> notes;  // on what the old build lacks
};

/// Throws UsageError if they cannot differ, or if the old build was overwritten and has no copy.
TwoBuilds RequireTwoBuilds(const std::filesystem::path& run, const ProjectMove& move,
                           const Plan& before, const Plan& after);

/// The folder of the newest confirmed result of `cleave shrink` for this run; empty if there is
/// none. It looks where a search puts it, in STORE/shrink, and in the working directory's folders.
std::filesystem::path ShrunkFolderOf(const Original& original);

}  // namespace cleave
