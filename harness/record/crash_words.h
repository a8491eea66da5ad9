// Finds the words in a server's log that tell one crash from another.
#pragma once

#include <string>
#include <vector>

#include "harness/base/json.h"

namespace cleave {

/// In the needs of a crash, its MessageOfExit, if the crash is named after another line. The
/// signature of a known bug may quote either.
inline constexpr char kSignOfCrash[] = "sign";

/// The first words of a line, without those that vary: "12:01 n2 leads term 7" is "leads term".
std::string LogTemplate(const std::string& line);

/// The line of a server's log that says best why it ended; "" if none does.
std::string LineOfCrash(const std::string& log);

/// The same for the value of an event "server-exit". A server that exits with an error and without
/// such a line is taken at its last word.
std::string MessageOfExit(const Json& exit, const std::string& log);

/// The innermost functions of the backtrace that a server has printed itself, without those that
/// only report a crash. `report` are its lines from the cause of the crash on. It knows the formats
/// of glibc, the sanitizers, Go, Rust, Java and Python.
std::vector<std::string> FramesOfReport(const std::vector<std::string>& report);

/// The same for an event "server-exit": its own "frames", or else those of Cleave's "backtrace".
std::vector<std::string> FramesOfExit(const Json& exit);

}  // namespace cleave
