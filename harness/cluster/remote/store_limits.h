// Which faults would fail on a running store, or would do it harm.
#pragma once

#include "harness/base/status.h"
#include "harness/cluster/remote/agent_link.h"

namespace cleave {

/// Asks the agent and the container's engine, and tells the link. Prints the agent's warning.
asio::awaitable<void> FindStoreLimits(AgentLink& link);

/// Whether the store may be ended. `container`: as `inspect` has it, or null if no
/// container ends with the store. `fleeting`: see FleetingMounts.
Status CheckRestartIsSafe(const Machine& machine, Json container, const Json& fleeting);

}  // namespace cleave
