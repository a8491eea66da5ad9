// Writes down how a start command has started each node.
#pragma once

#include "harness/commands/init/store_layout.h"
#include "harness/project/script/seen_program.h"

namespace cleave {

struct ChosenProgram {
  int program, port;
};

/// `lines` and `setup` are what the user has typed. The secrets that it finds are hidden from then
/// on. Unless the layout is for a script, they become variables of this process.
StoreLayout TranscribeStart(const SeenStart& seen, const std::vector<ChosenProgram>& nodes,
                            const std::vector<std::string>& lines,
                            const std::vector<std::string>& setup, bool for_script = false);

}  // namespace cleave
