// Says how to build a server whose program only the watched command had.
#pragma once

#include "harness/init/watch/seen_program.h"

namespace cleave {

/// Such a server; nullptr if there is none.
const SeenProgram* TemporaryServer(const SeenStart& seen);

/// There must be such a server. `starts` are the user's commands, which begin in `folder`.
std::string HowToBuild(const SeenStart& seen, std::vector<std::string> starts,
                       const std::filesystem::path& folder);

}  // namespace cleave
