// A README starts its servers in the user's folder, and Cleave starts each in an empty one.
// Invariant: a command keeps a path of the user's only if that holds code, or lies in the system.
#pragma once

#include <string>

#include "harness/init/draft.h"

namespace cleave {

/// The argument or variable of a server as a node needs it. Code is found in the user's folder,
/// configuration is copied, and data moves below {data}. `option` is the word before it.
std::string ArgumentForNode(const std::string& option, const std::string& word, Draft* draft);

/// Copies the configuration that a server may read although no command names it.
void CopyUsualConfiguration(Draft* draft);

}  // namespace cleave
