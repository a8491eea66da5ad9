// What the scene of a failure needs before and after a run. parts/scene.cc keeps it meanwhile.
#pragma once

#include "harness/controller/scene/hold.h"

namespace cleave {

/// Throws UsageError for options of the group "Evidence" that are wrong or cannot work together.
void RequireSceneOptions(const TestOptions& options);

/// Once the run is judged: removes the copies of a run that is not invalid, and the secrets from
/// the logs in the other ones.
void SettleSavedData(const std::filesystem::path& run, bool invalid);

}  // namespace cleave
