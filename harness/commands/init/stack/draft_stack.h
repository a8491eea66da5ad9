// Gives each service of a Compose file, or each line of a Procfile, a role in a new target file.
#pragma once

#include "harness/commands/init/draft.h"

namespace cleave {

/// Both set "roles" and what goes with them, and note whatever has no effect. They throw UsageError
/// if nothing is left to test, or if a service needs one that Cleave cannot run.
void DraftFromCompose(const std::filesystem::path& file, const std::vector<std::string>& without,
                      Draft* draft);
void DraftFromProcfile(const std::filesystem::path& file, Draft* draft);

}  // namespace cleave
