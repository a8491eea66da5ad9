// The audit's restart of all nodes.
#pragma once

#include "harness/controller/phases/audit/audit_record.h"
#include "harness/controller/phases/final/last_phase.h"
#include "harness/run/audit_plan.h"
#include "harness/run/test.h"

namespace cleave {

struct AuditRestart {
  const TestSetup& setup;
  const LastPhase& phase;
  AuditPlan::Restart how;
  bool rolling;
};

/// A run whose faults have ended all servers demands durability already, unless only the user's
/// own check knows what it demands. `of_faults` is how they have ended them.
AuditPlan::Restart HowToRestart(const AuditPlan& plan, const TestSetup& setup,
                                AuditPlan::Restart of_faults);

/// Returns whether every node serves again. If one does not, the record says so.
asio::awaitable<bool> RestartAtRest(AuditRestart restart, const std::function<bool()>& stop,
                                    AuditRecord* record);

/// "a clean restart"
std::string RestartWords(AuditPlan::Restart how);

/// A server may pass its probe and give its dump, and still serve no client. If no node answers one
/// of the final reads within the recovery time, this records that the store did not recover.
/// Returns false unless the store serves, or cannot be asked.
asio::awaitable<bool> RequireService(AuditRestart restart, const std::function<bool()>& stop,
                                     AuditRecord* record);

}  // namespace cleave
