// Runs one command of the audit on the controller, and says what its exit code means.
#pragma once

#include <chrono>

#include "harness/base/child_process.h"
#include "harness/run/audit_plan.h"
#include "targets/described/requests/probe.h"

namespace cleave {

/// `command` throws if its program is missing, which is a failure unless it is `optional`. The
/// program gets an AuditScratch in $CLEAVE_SCRATCH. It is killed at the limit, or once `stop`
/// returns true.
asio::awaitable<AuditAnswer> RunAuditCommand(std::function<ChildOptions()> command, bool optional,
                                             std::chrono::milliseconds limit,
                                             const std::function<bool()>& stop);

/// The same for a dump that is a request. `answer` is what `dump` gets.
asio::awaitable<AuditAnswer> DumpOfRequest(NodeProbe dump, asio::awaitable<ProbeAnswer> answer);

}  // namespace cleave
