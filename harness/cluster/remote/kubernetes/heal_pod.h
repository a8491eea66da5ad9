// `cleave heal` for a pod. Only a pause can outlive the agent's container.
#pragma once

#include "harness/cluster/remote/machines.h"

namespace cleave {

/// Whether the last privileged container of Cleave runs or has been killed.
bool MayBeLeftPaused(const Json& pod);

/// Adds what it did to `done`. It adds a container to the pod only if MayBeLeftPaused.
asio::awaitable<void> HealPod(asio::io_context& io, Machine machine, Machines* visited,
                              std::vector<std::string>* done);

}  // namespace cleave
