// The help of `cleave test TARGET --help`.
#pragma once

#include <CLI/CLI.hpp>

#include "harness/commands/cli/usage/help_format.h"

namespace cleave {

/// If the command line names a target, the help shows its flags, settings, bugs and steps, and
/// hides those of all others. The parser still knows them, so that it can explain a wrong one.
/// The help of `test` begins with the options that most people need.
void NarrowHelpToTarget(CLI::App* command);

}  // namespace cleave
