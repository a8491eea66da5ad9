// How a local run keeps away from the user's files and sockets.
#pragma once

#include "harness/plan/plan.h"
#include "harness/run/nodes/private_files.h"

namespace cleave {

/// For a view on each node. Nothing unless the target's file has "private_files": true.
std::optional<PrivateFiles> PrivateFilesOf(const Plan& plan);
/// For one view of the whole run, if a target file of the user's lacks that key.
std::optional<PrivateFiles> CommonFilesOf(const Plan& plan);

/// Those of --share, and of the target file's "shared_paths".
std::vector<std::filesystem::path> SharedPathsOf(const Plan& plan);

/// The folder of the user's target file; empty if the target is shipped.
std::filesystem::path ProjectOf(const Plan& plan);

}  // namespace cleave
