// Learns the replica groups of a store from its disks.
#pragma once

#include "harness/commands/doctor/rehearsal_steps.h"
#include "harness/commands/init/draft.h"

namespace cleave {

/// The file must have the rules of its reads and writes, and the nodes need disks of their own.
/// Adds "groups" to the draft if the keys go to several.
asio::awaitable<void> LearnGroups(const RehearsedStore& rehearsed, Draft* draft);

}  // namespace cleave
