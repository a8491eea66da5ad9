// Turns the options of `cleave init` into a draft, before any trial has refined it.
#pragma once

#include "harness/commands/init/draft.h"
#include "harness/commands/init/readme_commands.h"

namespace cleave {

struct StoreLayout;

// These throw UsageError.

void RequireCommands(const ReadmeCommands& commands);
Draft FirstDraft(const std::string& name, const ReadmeCommands& commands, const StoreLayout& layout,
                 bool is_early = false);
/// Adds the requests of --cas, --delete and --status, still without rules.
void DraftFurtherRequests(const ReadmeCommands& commands, Draft* draft);

}  // namespace cleave
