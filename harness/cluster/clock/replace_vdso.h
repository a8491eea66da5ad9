// Gives a program another vDSO, so that the controller decides what time it sees. This works for
// every program that reads the clock through the vDSO: with glibc, musl or the Go runtime, static
// or dynamic.
#pragma once

#include "harness/cluster/calls/traced_process.h"
#include "harness/cluster/clock/node_clock.h"

namespace cleave {

/// Whether this version has a vDSO for this machine's architecture.
bool HasVdso();

/// `process` has executed a program and has not yet run an instruction of it. Does nothing to a
/// 32-bit program, and to one without a vDSO.
/// Throws std::system_error if the process is gone, or may not map the page; its clock is then the
/// true one.
void ReplaceVdso(TracedProcess& process, const NodeClock& clock);

}  // namespace cleave
