// The audit's restart of all nodes.
#pragma once

#include "harness/run/audit/audit_plan.h"
#include "harness/run/audit/audit_record.h"
#include "harness/run/final/last_phase.h"
#include "harness/run/test.h"

namespace cleave {

struct AuditRestart {
  const TestSetup& setup;
  const LastPhase& phase;
  AuditPlan::Restart how;
  bool rolling;
};

/// Returns whether every node serves again. If one does not, the record says so.
asio::awaitable<bool> RestartAtRest(AuditRestart restart, const std::function<bool()>& stop,
                                    AuditRecord* record);

/// "a clean restart"
std::string RestartWords(AuditPlan::Restart how);

}  // namespace cleave
