// Turns the commands that start a store into its nodes, by watching them.
#pragma once

#include "harness/commands/init/readme_commands.h"
#include "harness/commands/init/store_layout.h"
#include "harness/project/script/watch_start.h"

namespace cleave {

/// The lines of --start or of the Procfile, for a shell. Throws UsageError.
WatchedLines LinesToWatch(const ReadmeCommands& commands);

/// The layouts to try, the best first. Call it like WatchStart. Throws UsageError if there is none.
std::vector<StoreLayout> FindLayouts(const ReadmeCommands& commands, WatchedLines watched,
                                     const std::filesystem::path& scratch);

}  // namespace cleave
