// Lets the answers to the final reads stand in for the dump of a store that has none.
#pragma once

#include <functional>

#include "harness/run/audit/audit_plan.h"
#include "harness/run/audit/audit_record.h"
#include "harness/run/audit/replicas.h"
#include "harness/run/audit/run_memory.h"
#include "harness/run/final/last_phase.h"

namespace cleave {

/// Asks each node once. The answers are filed under the first node.
asio::awaitable<Dumps> ReadAsDumps(const RunMemory& memory, const LastPhase& phase);

/// The answers that came twice. If there are none, it is empty, and `record` gets the reason.
asio::awaitable<Dumps> ReadsAtRest(const RunMemory& memory, const LastPhase& phase,
                                   const AuditPlan& plan, const std::function<bool()>& stop,
                                   AuditRecord* record);

}  // namespace cleave
