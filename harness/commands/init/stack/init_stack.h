// `cleave init` with a Compose file or a Procfile: drafts a stack, and starts it once.
#pragma once

#include "harness/commands/init/init_store.h"

namespace cleave {

/// Like InitFromCommands. One of `commands.compose` and `commands.procfile` is set.
int InitStack(const std::string& name, const ReadmeCommands& commands,
              const std::function<Plan(const std::string& file)>& plan_of);

}  // namespace cleave
