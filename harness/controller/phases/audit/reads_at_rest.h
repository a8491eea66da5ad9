// Lets the answers to the final reads stand in for the dump of a store that has none.
#pragma once

#include <functional>

#include "harness/controller/phases/audit/audit_record.h"
#include "harness/controller/phases/audit/replicas.h"
#include "harness/controller/phases/audit/run_memory.h"
#include "harness/controller/phases/final/last_phase.h"
#include "harness/run/audit_plan.h"

namespace cleave {

/// Asks each node once. The answers are filed under the first node.
asio::awaitable<Dumps> ReadAsDumps(const RunMemory& memory, const LastPhase& phase);

/// The answers that came twice. If there are none, it is empty, and `record` gets the reason.
asio::awaitable<Dumps> ReadsAtRest(const RunMemory& memory, const LastPhase& phase,
                                   const AuditPlan& plan, const std::function<bool()>& stop,
                                   AuditRecord* record);

}  // namespace cleave
