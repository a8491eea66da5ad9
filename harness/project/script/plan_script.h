// Runs the "script" of a target file once for a whole command, and gives each run what it has left.
// Only build/ calls this.
#pragma once

#include "harness/project/build/build.h"
#include "targets/described/start_script.h"

namespace cleave {

/// The first call runs the script of the build's file, or finds the result of a parent process.
/// Throws std::runtime_error if it is interrupted, or if the machine fails.
const ScriptRecord* ScriptRecordOf(const Plan& plan, const Build& build);

/// Writes the script's files and launchers into an empty folder, and adds them to `view`. Throws
/// ScriptFailure.
void UnpackScript(const Build& build, const std::filesystem::path& folder, PrivateFiles* view);

}  // namespace cleave
