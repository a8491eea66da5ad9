// Finds what a crash has left in a node's log directory: a backtrace, and a core file.
#pragma once

#include <chrono>
#include <cstdint>
#include <filesystem>
#include <string>
#include <vector>

#include "harness/base/json.h"

namespace cleave {

/// Each backtrace begins with "crash of PROGRAM", the signal's number, and "first" or "worker".
/// A line for each frame follows, with the address in its file, the exported symbol if there is
/// one, and the file. Tabs separate these parts.
inline constexpr char kBacktracesFile[] = "backtraces.txt";
inline constexpr char kCoresFolder[] = "cores";

/// A process of the server that died of a signal, other than the one that Cleave has started.
struct WorkerCrash {
  std::string program;
  int signal = 0;
};

/// Those of the backtraces behind the offset, which it moves to the end of the file.
std::vector<WorkerCrash> ReadWorkerCrashes(const std::filesystem::path& logs, uint64_t* offset);

/// Gives the event of a server's exit the last "backtrace" behind the offset, and a "core" file
/// that is younger than the server. If its "cause" is "crash", addr2line names the functions and
/// lines. That may block for seconds, but the run is invalid by then.
void AddCrashEvidence(const std::filesystem::path& logs, uint64_t offset,
                      std::chrono::nanoseconds age, Json* event);

}  // namespace cleave
