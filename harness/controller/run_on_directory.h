// Runs a test of the target `directory`, and writes the record of the run.
#pragma once

#include "harness/plan/plan.h"
#include "harness/record/directory_record.h"
#include "harness/record/run_directory.h"
#include "harness/run/test.h"

namespace cleave {

/// Call it in private namespaces, before any thread starts. `mount_point` comes from
/// MakeMountPointOfPlaces.
TestOutcome RunOnDirectory(const Plan& plan, const std::filesystem::path& mount_point,
                           RunDirectory& directory);

/// The same for the check alone, on states that a run has kept.
std::vector<CheckedState> CheckStatesAgain(const TestOptions& options,
                                           const std::filesystem::path& mount_point,
                                           const std::vector<std::filesystem::path>& folders);

}  // namespace cleave
