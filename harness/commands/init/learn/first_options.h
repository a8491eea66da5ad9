// Chooses the options that only a node's first start gets. An option stays at every start unless
// the store comes back worse with it than without it. Its name never matters.
#pragma once

#include <functional>

#include "harness/commands/init/learn/restart_trial.h"
#include "harness/commands/init/store_layout.h"

namespace cleave {

/// Starts the store, and calls TryRestarts with those options left out of the later starts.
using TrialOfOptions = std::function<Comeback(const FirstOptions& once, bool without_first)>;

FirstOptions LearnFirstOptions(const std::vector<NodeLayout>& nodes, const TrialOfOptions& trial);

}  // namespace cleave
