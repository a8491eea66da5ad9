// `cleave shrink` for an anomaly of the workload `sql`: it makes a script of two or three sessions.
#pragma once

#include <optional>

#include "harness/commands/shrink/rerun.h"
#include "harness/commands/shrink/sql/script_player.h"

namespace cleave {

/// Returns the exit code. nullopt if the anomaly has no script, or if the run had faults and the
/// script does not show the anomaly without them.
std::optional<int> ShrinkToScript(const Original& original, const Rerun& rerun,
                                  const RerunArguments& arguments, const ScriptPlayer& player);

}  // namespace cleave
