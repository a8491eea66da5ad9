// The agent's methods "cut" and "disturb", and its state "network": a HostNetwork for a
// RemoteNetwork. And "guard-ports": a PortGuard.
#pragma once

#include "harness/remote/agent/agent.h"

namespace cleave {

/// Says that "network" or "packet sockets" is lacking if links cannot be cut or disturbed here.
void ServeNetwork(Agent& agent);

}  // namespace cleave
