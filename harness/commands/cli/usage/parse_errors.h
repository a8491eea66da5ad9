// Says in the user's words why a command line was refused.
#pragma once

#include <CLI/CLI.hpp>
#include <string>
#include <vector>

namespace cleave {

/// Those that the help shows.
std::vector<std::string> SubcommandNames(const CLI::App& command);
std::vector<std::string> OptionNames(const CLI::App& command);

/// For an option that the command lacks: what Jepsen's option of that name is here, or else the
/// nearest option.
std::string UnknownOption(const CLI::App& command, const std::string& word);

/// For any error of the program's own command line. `command` is the one that was being parsed.
std::string ExplainParseError(const CLI::App& command, const CLI::ParseError& error);

}  // namespace cleave
