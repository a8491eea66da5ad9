// Which faults would fail on a running store, or would do it harm.
#pragma once

#include "harness/cluster/remote/agent_link.h"

namespace cleave {

/// Asks the agent and the container's engine, and tells the link. Prints the agent's warning.
asio::awaitable<void> FindStoreLimits(AgentLink& link);

/// Why the store must not be ended; "" if it may. `container`: as `inspect` has it, or null if no
/// container ends with the store. `fleeting`: see FleetingMounts.
std::string WhyNoRestart(const Machine& machine, Json container, const Json& fleeting);

}  // namespace cleave
