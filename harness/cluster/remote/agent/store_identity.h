// Checks that the processes which a cluster file names are the store. A pid file may be stale, may
// be another server's, or may have been written in another pid namespace.
#pragma once

#include <sys/types.h>

#include <string>
#include <vector>

#include "harness/base/json.h"
#include "harness/base/status.h"

namespace cleave {

/// One of `pids` must listen on the store's port. That is "port" of `running`, or else the first
/// of its "serves", [{"address", "port"}], on which anything listens. Without both, any port will
/// do. The first of `pids` is the one that was named.
Status CheckIsTheStore(const Json& running, const std::vector<pid_t>& pids);

/// Whether CheckIsTheStore must take every socket in the container's network for the container's.
bool SocketsOfContainerAreHidden();

/// A whole file of /proc/PID; "" if it cannot be read.
std::string ProcessFile(pid_t pid, const std::string& name);

}  // namespace cleave
