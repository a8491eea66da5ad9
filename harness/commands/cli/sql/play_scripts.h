// Plays SQL scripts in a run of their own, and judges each. `isolation` and `shrink` use it.
#pragma once

#include "harness/commands/shrink/sql/script_player.h"

namespace cleave {

/// `request` with the options that play the scripts of this file once.
TestRequest RequestOfScripts(const TestRequest& request, const std::filesystem::path& file,
                             const std::vector<predicates::Script>& scripts);

/// Judges script i by levels[i]. The run and its scripts.json go into `directory`. nullopt: it was
/// interrupted. Throws if the run failed, after that has printed why.
std::optional<ScriptRun> PlayScripts(const TestRequest& request,
                                     const std::vector<predicates::Script>& scripts,
                                     const std::vector<std::string>& levels, int times,
                                     const std::filesystem::path& directory);

}  // namespace cleave
