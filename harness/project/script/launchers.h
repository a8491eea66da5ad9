// Scripts for bash that start a program as the user's start script has. They lie only in memory,
// because they have all of its variables.
#pragma once

#include "harness/project/script/script_record.h"
#include "targets/described/start_script.h"

namespace cleave {

/// Follows a command that leaves its server in the background, because a node ends with its
/// command. Signal 0 only asks whether the node has any other process.
inline constexpr const char* kAwaitDetached = " && while kill -0 -1; do sleep 0.2; done; exit 1";

/// With an argument, it is a first start.
std::string LauncherOfServer(const ScriptProgram& server, const FirstOptions& first);
/// In the end it executes its arguments.
std::string LauncherOfCalls(const std::vector<ScriptProgram>& calls, bool keeps_data);

}  // namespace cleave
