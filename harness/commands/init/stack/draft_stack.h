// Gives each service of a Compose file, or each line of a Procfile, a role in a new target file.
#pragma once

#include "harness/commands/init/draft.h"

namespace cleave {

/// Both set "roles" and what goes with them, and note whatever has no effect. They throw UsageError
/// with the name of an entry that Cleave cannot run.
void DraftFromCompose(const std::filesystem::path& file, Draft* draft);
void DraftFromProcfile(const std::filesystem::path& file, Draft* draft);

}  // namespace cleave
