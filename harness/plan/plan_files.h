// The private files that a plan's target asks of its local cluster.
#pragma once

#include "harness/plan/plan.h"
#include "harness/run/nodes/private_files.h"

namespace cleave {

/// Nothing unless the target's file has "private_files".
std::optional<PrivateFiles> PrivateFilesOf(const Plan& plan);

/// The folder of the user's target file; empty if the target is shipped.
std::filesystem::path ProjectOf(const Plan& plan);

}  // namespace cleave
