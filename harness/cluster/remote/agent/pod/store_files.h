// Finds out where the store of a pod keeps its files. The pod's spec cannot tell: a volume may hold
// the configuration or the logs, while the data is in the container.
#pragma once

#include <sys/types.h>

#include <string>
#include <vector>

#include "harness/base/json.h"

namespace cleave {

/// [{"path", "how"}], with one example of each kind in each of the `places` and outside them. "how"
/// is "open" (for writing), "cwd", "changed" (since the first process began) or "log". Throws if a
/// process hides its files.
Json FilesOfStore(const std::vector<pid_t>& pids, const std::vector<std::string>& places);

/// `cleave-agent files ID PLACE…`, in a container that sees the processes of the container with
/// this id. Its termination message is {"files": FilesOfStore} or {"hidden": why}.
int ReportFilesOfStore(const std::string& id, const std::vector<std::string>& places);

}  // namespace cleave
