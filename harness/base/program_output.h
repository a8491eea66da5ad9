// Runs a tool, and takes what it prints.
#pragma once

#include <chrono>
#include <optional>
#include <string>

#include "harness/base/child_process.h"

namespace cleave {

/// Returns the standard output up to its end, or up to a silence as long as `patience`. Throws
/// like ChildProcess.
std::string OutputOfProgram(ChildOptions options,
                            std::optional<std::chrono::milliseconds> patience = {});

}  // namespace cleave
