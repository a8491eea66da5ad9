// Reads from the files of a run what it has covered, and how the store behaved.
#pragma once

#include <filesystem>
#include <string>

#include "harness/commands/suite/results/findings.h"

namespace cleave {

/// Sets `covered`, `news`, `failover` and `pace`, and takes the main phase from `overhead`. A fault
/// is covered if it took effect, and a sequence if it was played. Missing files cover nothing.
void ObserveRun(const std::filesystem::path& directory, ExploredRun* run);

}  // namespace cleave
