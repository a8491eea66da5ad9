// `cleave init` with the commands of a README: drafts a target file, rehearses it, fills in what it
// has observed, and rehearses it again.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "harness/commands/init/readme_commands.h"
#include "harness/plan/plan.h"

namespace cleave {

/// Writes NAME.json into the working directory, and returns the exit code. `plan_of` plans a run of
/// a target file without faults. Throws UsageError before it has written or started anything.
int InitFromCommands(const std::string& name, const ReadmeCommands& commands,
                     const std::function<Plan(const std::string& file)>& plan_of);

}  // namespace cleave
