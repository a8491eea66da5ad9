// The trials of `cleave doctor --faults` for the faults of controller_faults.h.
#pragma once

#include <string>

#include "harness/commands/doctor/trial_cluster.h"

namespace cleave {

/// Injects and heals the fault, and returns what was noticed. Throws with what went wrong.
asio::awaitable<std::string> TryOnController(TrialCluster& cluster, std::string fault);

}  // namespace cleave
