// Decides whether a target file needs the user's start command as its "script", and how a run
// should begin after it. It only puts the ways in order. Trials choose among them.
#pragma once

#include "harness/project/script/watch_start.h"
#include "targets/described/start_script.h"

namespace cleave {

/// The most likely way comes first. No script means that the servers' own commands are enough.
std::vector<std::optional<StartScript>> WaysToStart(const SeenStart& seen,
                                                    const WatchedLines& watched,
                                                    bool repeats_calls);

// What the user should know; "" if nothing.
std::string NoteOnSharedFile(const SeenStart& seen);
std::string NoteOnScript(const SeenStart& seen, const StartScript& script);

}  // namespace cleave
