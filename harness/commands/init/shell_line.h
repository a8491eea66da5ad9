// Splits the command line of a client as a shell would, without running anything.
#pragma once

#include <set>
#include <string>
#include <vector>

namespace cleave {

struct ShellCommand {
  std::vector<std::string> variables;  // NAME=VALUE, before the program
  std::vector<std::string> words;
};

/// The commands of a pipeline. Quotes, backslashes, ~ and $NAME work. A comment, a last & and
/// redirections of the output are dropped. The result is empty if the line needs a real shell.
/// With `secrets`, a variable such as $TOKEN becomes the placeholder {TOKEN}, and is added there.
/// That leaves paths and the store's `ports`: see MayBeSecret.
/// Throws UsageError if no shell could run it as it is meant.
std::vector<ShellCommand> SplitShellLine(const std::string& line,
                                         std::set<std::string>* secrets = nullptr,
                                         const std::vector<int>& ports = {});

}  // namespace cleave
