// The help of `cleave test TARGET --help`.
#pragma once

#include <CLI/CLI.hpp>

namespace cleave {

/// The heading of the options that belong to single targets.
inline constexpr char kTargetFlagsGroup[] = "Options of single targets";

/// If the command line names a target, the help shows its flags, settings, bugs and steps, and
/// hides those of all others. The parser still knows them, so that it can explain a wrong one.
void NarrowHelpToTarget(CLI::App* command);

}  // namespace cleave
