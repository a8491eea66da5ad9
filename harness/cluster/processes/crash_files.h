// Makes a server leave a backtrace and a core file in its node's log directory when it crashes. The
// machine's core_pattern is only read. harness/run/nodes/crash_evidence.h finds both.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

namespace cleave {

/// In the controller: adds to the launcher's environment what PrepareCrashFiles needs. A node that
/// has a core file gets no further one, so that a server in a crash loop cannot fill the disk.
void AskForCrashFiles(const std::filesystem::path& logs, bool backtraces, bool core_files,
                      std::vector<std::string>* environment);

/// In the node's pid 1, after it has mounted its own /dev/shm, and before it starts the program.
void PrepareCrashFiles();

/// In the process that executes the program. The crashes of all others are those of workers.
void NameFirstProcess();

/// Why core files will not arrive in the run's directory on this machine; "" if they will.
std::string WhyNoCoreFiles();

}  // namespace cleave
