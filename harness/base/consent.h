// Asks before Cleave does something to machines or stores that are not its own.
#pragma once

#include <string>
#include <vector>

namespace cleave {

/// Asks "Go on?" on standard error. Returns false at once if standard input is no terminal.
bool UserAgrees();

/// Prints "Cleave will" and the actions, one a line, to standard error. Unless `yes`, it then asks.
/// Throws UsageError if the answer is not yes, and at once if standard input is no terminal: a job
/// that nobody watches must neither wait nor go ahead.
void RequireConsent(const std::vector<std::string>& actions, bool yes);

}  // namespace cleave
