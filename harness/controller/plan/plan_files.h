// The private files that a plan's target asks of its local cluster.
#pragma once

#include "harness/controller/plan/plan.h"
#include "harness/run/nodes/private_files.h"

namespace cleave {

/// Nothing unless the target's file has "private_files".
std::optional<PrivateFiles> PrivateFilesOf(const Plan& plan);

/// What the user must know if the nodes of this run have copies in place of overlays; or "".
std::string NoteOnSubstitute(const std::filesystem::path& run);

}  // namespace cleave
