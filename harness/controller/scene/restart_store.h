// Starts a store from data that a run has kept, without clients and faults, and holds it.
#pragma once

#include "harness/plan/plan.h"

namespace cleave {

/// `nodes` is a folder with NODE/data for each node that is to start. The servers get copies in
/// `output`, so `run` stays as it is. Returns the exit code. Call it before any thread starts.
int RestartStore(const Plan& plan, const std::filesystem::path& run,
                 const std::filesystem::path& nodes, const std::filesystem::path& output);

}  // namespace cleave
