// Finds the words in a server's log that tell one crash from another.
#pragma once

#include <string>

#include "harness/base/json.h"

namespace cleave {

/// The first words of a line, without those that vary: "12:01 n2 leads term 7" is "leads term".
std::string LogTemplate(const std::string& line);

/// The line of a server's log that says best why it ended; "" if none does.
std::string LineOfCrash(const std::string& log);

/// The same for the value of an event "server-exit". A server that exits with an error and without
/// such a line is taken at its last word.
std::string MessageOfExit(const Json& exit, const std::string& log);

}  // namespace cleave
