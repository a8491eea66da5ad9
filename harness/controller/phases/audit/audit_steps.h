// The steps of the audit, and how long each waits. See README.md.
#pragma once

#include "harness/controller/phases/audit/audit_record.h"
#include "harness/controller/phases/audit/run_memory.h"
#include "harness/run/test.h"

namespace cleave {

class AuditSteps {
 public:
  virtual ~AuditSteps() = default;
  /// Compares the replicas, and runs the store's integrity check.
  virtual asio::awaitable<void> Look() = 0;
  /// With a `why_not`, it only records that reason for the steps that were due.
  virtual asio::awaitable<void> RestoreAndRestart(std::string why_not) = 0;
  /// See audit_record.h. An audit that was cut short shows nothing but what it has found.
  virtual Json Record() const = 0;
  virtual std::string WaitsFor() const = 0;
  /// For the steps that other files have.
  AuditRecord* record() { return &record_; }

 protected:
  AuditRecord record_;
};

/// Everything must outlive the result.
std::shared_ptr<AuditSteps> StepsOfAudit(const AuditPlan& plan, const TestSetup& setup,
                                         const RunMemory& memory, const LastPhase& phase,
                                         const bool& interrupted);

}  // namespace cleave
