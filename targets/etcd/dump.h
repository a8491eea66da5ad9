// One member's own state, for the audit. Each run makes about seven dumps, and to start Python for
// them would take a tenth of a search's CPU time. audit.py prints the same objects for a backup.
#pragma once

#include <chrono>

#include "harness/run/audit/audit_plan.h"
#include "harness/run/target.h"

namespace cleave {

/// A dump fails if it takes longer than `limit`.
AuditCommand EtcdDump(const TargetOptions& options, std::chrono::milliseconds limit);

}  // namespace cleave
