// Shows how many nodes have synced a write when the store acknowledges it.
#pragma once

#include "harness/commands/doctor/rehearsal.h"

namespace cleave {

/// Starts the store once more, on slow disks below `folder`, and adds the finding "durability".
/// It adds nothing if the store has no registers, does not serve on such disks, or writes its keys
/// in a form that they do not recognise. The machine must have FUSE.
void RehearseDurability(const Plan& plan, const std::filesystem::path& folder, Rehearsal* result);

}  // namespace cleave
