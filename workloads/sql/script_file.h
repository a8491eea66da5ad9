// The file that --script names: see docs/sql.md.
#pragma once

#include <string>
#include <vector>

#include "workloads/types/sql/statements.h"

namespace cleave {

/// Each script as often as it is to be played. Throws UsageError, also if a script has more
/// transactions than there are `threads`.
std::vector<predicates::Script> ReadScriptFile(const std::string& path, int threads);

/// The text of a file for --script, which plays each script so many times.
std::string ScriptFileText(const std::vector<predicates::Script>& scripts, int times);

}  // namespace cleave
