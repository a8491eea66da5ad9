// What the scene of a failure needs before a run. parts/scene.cc keeps it meanwhile.
#pragma once

#include "harness/record/request/test_options.h"

namespace cleave {

/// Throws UsageError for options of the group "Evidence" that are wrong or cannot work together.
void RequireSceneOptions(const TestOptions& options);

}  // namespace cleave
