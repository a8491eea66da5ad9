// The search of `cleave explore`.
#pragma once

#include <memory>

#include "harness/explore/space.h"
#include "harness/suite/search.h"

namespace cleave {

/// Starts and writes nothing. Throws UsageError for a wrong setup.
std::shared_ptr<RunSearch> MakeExplorer(ExploreSetup setup);

}  // namespace cleave
