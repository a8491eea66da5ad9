// Stops every program of a node just after it was executed, whoever executes it.
#pragma once

#include <functional>

#include "harness/cluster/calls/held_call.h"
#include "harness/cluster/calls/traced_process.h"

namespace cleave {

/// Lets the execve go on, and calls `executed` before the first instruction of the new program. The
/// program is traced only meanwhile: a signal costs it nothing later, and a debugger can attach.
void WatchProgram(const HeldCall& call, const std::function<void(TracedProcess&)>& executed);

}  // namespace cleave
