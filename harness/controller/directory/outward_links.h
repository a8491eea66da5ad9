// Keeps the commands from writing through a symbolic link out of {data}. A copy of a database often
// has one, as for its log. A write would change the user's real files, and no crash would hit it.
// So the place to which the link leads becomes read-only for the commands, before the link exists.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "harness/cluster/calls/held_call.h"

namespace cleave {

std::vector<CallRule> CallsThatMakeLinks();

/// Answers the call if it is one of those. The caller shares the mounts of the commands.
bool GuardNewLink(const HeldCall& call, const std::filesystem::path& data);

/// Tells of the first such link that any thread has met; "" if there was none.
std::string FirstOutwardLink();

}  // namespace cleave
