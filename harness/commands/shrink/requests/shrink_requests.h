// `cleave shrink` for a run with the workload api: it makes a script in the store's own language.
#pragma once

#include <optional>

#include "harness/commands/shrink/rerun.h"

namespace cleave {

/// Returns the content of shrink.json. nullopt if the run has no requests, or if no single scope
/// repeats the anomaly. The time that it has used is then taken from the budget of `rerun`.
std::optional<Json> ShrinkRequests(Original original, const NightDirectory& directory,
                                   const RerunArguments& arguments, Rerun* rerun);

}  // namespace cleave
