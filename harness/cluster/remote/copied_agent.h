// Brings the agent into a container whose image has no shell to receive it. The engine copies it,
// and the agent removes its own file as it starts.
#pragma once

#include <string>

#include "harness/cluster/remote/cluster_file.h"
#include "harness/run/asio.h"

namespace cleave {

/// Returns its path in the container, or "" if that does not run. Throws with the engine's words.
asio::awaitable<std::string> CopyAgent(const Machine& machine);

}  // namespace cleave
