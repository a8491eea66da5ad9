// How the controller starts an agent: the command, and the shell script that receives the upload.
#pragma once

#include <string>
#include <vector>

#include "harness/base/child_process.h"
#include "harness/cluster/remote/cluster_file.h"

namespace cleave {

/// A command of the user's, with the user's PATH, environment and directory, and without streams.
/// Throws if there is no such program.
ChildOptions UserCommand(std::vector<std::string> argv);

/// Starts `sh` on the machine, or the agent that is there. Its words mean the same with and without
/// a shell, because ssh hands them to one and `docker exec` does not.
std::vector<std::string> AgentCommand(const Machine& machine);

/// The input of that `sh`. It sends the event "shell", reads the program, and runs it.
std::string UploadScript(const Machine& machine, size_t bytes);

/// The path of the cleave-agent that belongs to this program. The file may be missing.
std::filesystem::path ShippedAgent();

/// The content of $CLEAVE_AGENT, or else of ShippedAgent().
std::string AgentProgram();

}  // namespace cleave
