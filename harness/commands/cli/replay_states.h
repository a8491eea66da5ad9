// `cleave replay` for a run of the target `directory`. It runs the check on the states that the run
// has kept, so it meets the same bytes every time.
#pragma once

#include "harness/commands/shrink/rerun.h"

namespace cleave {

bool IsRunWithStates(const std::filesystem::path& run);

/// Returns the exit code. Throws UsageError.
int ReplayStates(const RerunArguments& arguments);

/// Throws the UsageError of a command that cannot use such a run.
[[noreturn]] void RefuseRunWithStates(const std::filesystem::path& run, const std::string& why);

}  // namespace cleave
