// Which container of a pod holds a port. They all share one network, and the agent cannot see their
// processes, but the kernel knows the cgroup of each socket.
#pragma once

#include <filesystem>

#include "harness/base/json.h"

namespace cleave {

/// The TCP ports on which a process in this cgroup, or in one below it, listens. Null if the kernel
/// does not tell.
Json PortsOfCgroup(const std::filesystem::path& cgroup);

}  // namespace cleave
