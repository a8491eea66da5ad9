// Finds the file systems that end with a store's processes, such as a container's tmpfs.
#pragma once

#include <sys/types.h>

#include <filesystem>
#include <string>
#include <vector>

#include "harness/base/json.h"

namespace cleave {

/// [{"path", "data"}]: where each is mounted, and something in it that may be the store's data, or
/// "". `with_agent`: the agent's own mounts end too, because the container does. The agent's
/// `folder` is no data.
Json FleetingMounts(const std::vector<pid_t>& pids, bool with_agent,
                    const std::filesystem::path& folder);

/// Whether engines, runtimes or servers make a file with this name anew at each start.
bool IsMadeAnew(const std::string& name);

/// Whether the container around the agent may end when this process does.
bool ContainerEndsWith(pid_t pid);

}  // namespace cleave
