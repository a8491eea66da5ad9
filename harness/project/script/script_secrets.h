// A shell has expanded the variables of a start command already, so its secrets are found again by
// their values.
#pragma once

#include "harness/project/script/seen_program.h"

namespace cleave {

/// Any value may be one, unless it is very short, a path, a list of ports, or a local address.
bool MayBeSecret(const std::string& value);

/// The text of the small files in the working directory that the program has opened.
std::string SourcesOfProgram(const SeenProgram& program);

/// The name and the value of each variable that may hold a secret. `typed` has the user's lines.
std::set<std::pair<std::string, std::string>> SecretsOfStart(const SeenStart& seen,
                                                             const std::string& typed);

}  // namespace cleave
