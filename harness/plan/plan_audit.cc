// See plan_audit.h.
#include "harness/plan/plan_audit.h"

#include <algorithm>

#include "harness/base/format.h"
#include "harness/base/status.h"
#include "harness/base/suggest.h"
#include "nemesis/points/point_fault.h"
#include "nemesis/registry.h"
#include "nemesis/sequences/sequences.h"
#include "targets/described/audit/audit_file.h"

namespace cleave {

Status CheckAuditFits(const Plan& plan) {
  // Other people's writes would look like differences, and the audit reads all data.
  if (plan.options.running)
    return std::unexpected("Cleave neither dumps nor restarts a store that it did not start");
  if (plan.target->steps.empty()) return {};
  return std::unexpected("a migration compares its stores by itself");
}

void RequireAudit(const Plan& plan) {
  const TestOptions& options = plan.options;
  if (!options.no_audit) RequireAuditFile(*plan.target);
  if (!options.audit) return;
  if (options.no_audit) throw UsageError("give either --audit or --no-audit");
  const Status fits =
      options.recovery_time == 0
          ? std::unexpected("it must wait for the store, which --recovery-time 0 forbids")
          : CheckAuditFits(plan);
  if (!fits) throw UsageError(Format("--audit is impossible: {}", fits.error()));
}

AuditPlan::Handover HandoverOfRun(const TestOptions& options,
                                  const std::vector<std::string>& avoid) {
  using enum AuditPlan::Handover;
  // Each failover may lose some writes then, and those of the audit would not be counted.
  if (!options.max_rpo.empty() || options.failovers > 0) return kNone;
  const auto allowed = [&avoid](const char* fault) {
    return !IsAvoided(avoid, fault, "leader") && !IsAvoided(avoid, fault, "one") &&
           !IsAvoided(avoid, fault, "minority");
  };
  bool cuts = false, pauses = false, kills = false;
  for (const std::string& word : options.nemesis) {
    const FaultInfo& row = *ResolveFault(word);
    cuts = cuts || row.strikes == Strikes::kLinks || row.Has(kForcesElections);
    pauses = pauses || (row.strikes == Strikes::kNodes && row.Has(kSilencesNodes));
    kills = kills || row.Has(StrikesAtPoints(row) ? kEndsServers : kKillsServers);
    kills = kills || row.excuses == Excuses::kItsNodes;  // It kills the nodes that it damages.
  }
  if (cuts && allowed("partition")) return kPartition;
  if (pauses && allowed("pause")) return kPause;
  // Nearly all nodes restart within moments, which a store without a disk need not survive.
  if (IsAvoided(avoid, "kill", "all")) return kNone;
  if (kills && allowed("kill")) return kKill;
  const bool restarts = AnyFaultHas(options.nemesis, kEndsServers | kHealsByRestart);
  return restarts && allowed("shutdown") ? kShutdown : kNone;
}

}  // namespace cleave
