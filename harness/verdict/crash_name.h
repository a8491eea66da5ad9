// Names a crash by the message and the innermost functions that its server has left behind.
#pragma once

#include <string>
#include <vector>

#include "harness/base/json.h"

namespace cleave {

struct CrashName {
  std::string message = {};  // "" if the log has none
  std::vector<std::string> frames = {};
  std::string last_line = {};  // of the log, if no line is known to be the cause
};

/// `exit` is the value of an event "server-exit". Banners, the closing lines of runtimes and the
/// frames of logging libraries are the same for every bug, so the name has none of them.
CrashName NameOfCrash(const Json& exit);

/// Every stack ends in the entry point of its process or thread, so that tells no crashes apart.
CrashName WithoutEntryPoint(CrashName name);

/// Go prints the panics of its clean-up below the first one, which is the cause.
CrashName WithFirstPanic(CrashName name, const Json& exit);

}  // namespace cleave
