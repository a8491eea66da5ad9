// Reads "audit" of a description, or the file NAME.audit.json beside a compiled target, and makes
// commands of it. harness/controller/phases/audit/README.md describes both.
#pragma once

#include "harness/run/audit_plan.h"
#include "harness/run/target.h"
#include "targets/described/description_reader.h"
#include "targets/described/requests/probe.h"

namespace cleave {

/// Checks "audit" of a description. Returns the words of all its commands, which have placeholders.
std::vector<std::string> WordsOfAudit(const DescriptionReader& description);

/// Reads a "dump" that is a request, if there is one.
NodeProbe ReadDumpRequest(const DescriptionReader& description, const ProbeReader& probes);

/// Throws UsageError if a compiled target has an audit file that is wrong.
void RequireAuditFile(const TargetInfo& info);

/// `target` was made with `options`, whose time limit is compared with "restart_from". The target
/// and the cluster must outlive the plan.
AuditPlan AuditPlanOf(const TargetInfo& info, const TargetOptions& options, const Target& target,
                      const Cluster& cluster);

}  // namespace cleave
