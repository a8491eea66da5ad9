// Lets `replay` and `shrink` take the folder of a search, because its runs have long paths.
#pragma once

#include "harness/commands/shrink/rerun.h"

namespace cleave {

/// If `run` is a search, replaces it by a run of its worst finding, or of the one that shows
/// `anomaly`, and says which. Throws UsageError if the search has no such finding. The folder that
/// `shrink` has written stands for its failed run.
void ChooseRunOfSearch(RerunArguments* arguments);

}  // namespace cleave
