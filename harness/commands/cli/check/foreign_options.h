// Options of elle-cli and Knossos that `check` accepts, so that their command lines work unchanged.
#pragma once

#include <CLI/CLI.hpp>

namespace cleave {

/// Adds the options that have no effect here. Each prints a note that says why.
void AddForeignOptions(CLI::App* command);

}  // namespace cleave
