// cleave --help-markdown: prints docs/commands.md from the parser's own commands and options.
#pragma once

#include <CLI/CLI.hpp>

namespace cleave {

void AddHelpMarkdown(CLI::App& app);

}  // namespace cleave
