// Runs a start script, and writes the archive of a ScriptRecord.
#pragma once

#include "harness/project/script/script_record.h"
#include "harness/project/script/watch_start.h"

namespace cleave {

/// Call it like WatchStart. The servers' data is kept if `watched` stops them. `replaced` has files
/// that take the place of others, by the names in test.json. Throws std::runtime_error.
void RecordScript(WatchedLines watched, const std::map<std::string, std::string>& replaced,
                  const std::filesystem::path& scratch, FileArchive* archive);

}  // namespace cleave
