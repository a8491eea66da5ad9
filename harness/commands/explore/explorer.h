// The search of `cleave explore`.
#pragma once

#include <memory>

#include "harness/commands/explore/space.h"
#include "harness/commands/suite/search.h"

namespace cleave {

/// Starts and writes nothing. Throws UsageError for a wrong setup.
std::shared_ptr<RunSearch> MakeExplorer(ExploreSetup setup);

}  // namespace cleave
