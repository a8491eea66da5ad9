// `cleave doctor`: finds out which of the mechanisms that faults need work on this machine. It
// tries each of them in a child process, and guesses nothing from versions.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace cleave {

struct ProbeResult {
  std::string name;
  bool works = false;
  bool used = true;        // whether every run needs it
  std::string detail;      // what was seen: a figure, or the error
  std::string remedy;      // what a user can do about it; "" when it works
  std::string fault = "";  // that needs it, if not every run does
  std::string key = "";    // of a target file, likewise
  std::string option = "";  // likewise
};

/// Tries every mechanism; takes about a second, never hangs. Call it before any thread starts,
/// outside of private namespaces.
std::vector<ProbeResult> Probe();

/// Tries one of them: see FaultInfo::needs.
ProbeResult Probe(std::string_view name);

/// One aligned line for each result. The remedy follows below a mechanism that does not work.
std::string FormatProbes(const std::vector<ProbeResult>& results);

}  // namespace cleave
