// Writes down what a start command has done, so that each node can start without it. Only what the
// command has made is repeated, and never what it has removed.
#pragma once

#include "harness/init/store_layout.h"
#include "harness/init/watch/seen_program.h"

namespace cleave {

struct ChosenProgram {
  int program, port;
};

/// `lines` and `setup` are what the user has typed. The secrets that it finds are hidden from then
/// on, and become variables of this process.
StoreLayout TranscribeStart(const SeenStart& seen, const std::vector<ChosenProgram>& nodes,
                            const std::vector<std::string>& lines,
                            const std::vector<std::string>& setup);

}  // namespace cleave
