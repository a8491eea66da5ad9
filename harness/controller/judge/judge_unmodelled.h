// What it means for the verdict that a store has used calls which Cleave's disk or clock cannot
// model: see harness/cluster/calls/unmodelled.h.
#pragma once

#include <filesystem>

#include "harness/controller/judge/judge.h"

namespace cleave {

/// Adds the result "fault-model" if a node of the run has used such calls. If one of them may break
/// a correct store, invalid results become unknown, and keep their anomalies. To be called last.
void AddUnmodelled(const std::filesystem::path& run_directory, Judgement* judgement);

}  // namespace cleave
