// Finds what a crash has left in a node's log directory: a backtrace, and a core file.
#pragma once

#include <chrono>
#include <cstdint>
#include <filesystem>

#include "harness/base/json.h"

namespace cleave {

/// Each backtrace begins with "crash of PROGRAM". A line for each frame follows, with the address
/// in its file, the exported symbol if there is one, and the file, separated by tabs.
inline constexpr char kBacktracesFile[] = "backtraces.txt";
inline constexpr char kCoresFolder[] = "cores";

/// Gives the event of a server's exit the last "backtrace" behind the offset, and a "core" file
/// that is younger than the server. If its "cause" is "crash", addr2line names the functions and
/// lines. That may block for seconds, but the run is invalid by then.
void AddCrashEvidence(const std::filesystem::path& logs, uint64_t offset,
                      std::chrono::nanoseconds age, Json* event);

}  // namespace cleave
