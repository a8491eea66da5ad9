// Fits a verdict onto one screen, so that its first line does not scroll away.
#pragma once

#include <string>

namespace cleave {

/// Wraps a Summary, and leaves out evidence until a report's path and a prompt fit below it. The
/// lines of checkers and anomalies stay. If anything is left out, a last line points to `rest`.
std::string FitVerdict(const std::string& summary, const std::string& rest, size_t columns,
                       size_t rows);

/// FitVerdict if standard output is a terminal that knows its size. A file or a pipe gets all.
/// The lines of `commands` follow whole and unwrapped, so that they can be copied.
std::string ForStandardOutput(const std::string& summary, const std::string& rest,
                              const std::string& commands = "");

}  // namespace cleave
