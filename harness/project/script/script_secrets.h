// A shell has expanded the variables of a start command already, so its secrets are found again by
// their values.
#pragma once

#include "harness/project/script/seen_program.h"

namespace cleave {

/// Any value may be one, unless it says where the store is: an existing path, some of these ports,
/// or local addresses.
bool MayBeSecret(const std::string& value, const std::set<int>& ports);
/// Those on which the servers have listened.
std::set<int> PortsOfStart(const SeenStart& seen);

/// The text of the small files in the working directory that the program has opened.
std::string SourcesOfProgram(const SeenProgram& program);

/// The name and the value of each variable that may hold a secret. `typed` has the user's lines.
/// A variable of the project's .env counts even if no program has got it.
std::set<std::pair<std::string, std::string>> SecretsOfStart(const SeenStart& seen,
                                                             const std::string& typed);

}  // namespace cleave
