// Keeps the scene of a failure: holds the cluster for --on-failure hold, and saves the data
// directories at the first violation and after power losses.
#pragma once

#include <memory>

#include "harness/controller/scene/hold.h"
#include "harness/run/test.h"

namespace cleave {

/// Throws UsageError for options of the group "Evidence" that are wrong or cannot work together.
void RequireSceneOptions(const TestOptions& options);

/// Adds the part that saves the data of a violation, and holds the run.
void SetUpScene(asio::io_context& io, const Plan& plan, FaultContext* faults, TestSetup* setup);

/// Once the run is judged: removes the copies of a run that is not invalid, and the secrets from
/// the logs in the other ones.
void SettleSavedData(const std::filesystem::path& run, bool invalid);

}  // namespace cleave
