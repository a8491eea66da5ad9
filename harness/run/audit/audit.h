// The audit at the end of a run: it compares the replicas with each other, with a backup, and with
// themselves after a restart. README.md has the rules.
#pragma once

#include "harness/run/audit/run_memory.h"
#include "harness/run/test.h"

namespace cleave {

class AuditSteps;

class Audit {
 public:
  Audit(AuditPlan plan, const TestSetup& setup)
      : plan_(std::move(plan)),
        setup_(setup),
        memory_(setup.cluster, !plan_.reads_may_lag, !setup.workload.client_file.empty()) {}

  /// Takes every event of the history. `final`: it belongs to the final reads.
  void Take(const Event& event, bool final) { memory_.Take(event, final); }

  /// Compares the replicas, before the last writes can overwrite a difference. This and the next
  /// set `outcome->audit`, unless there is nothing to audit or the run has failed already.
  asio::awaitable<void> BeforeLastWrites(const LastPhase& phase, TestOutcome* outcome);
  /// The restart comes after all else, so that it cannot cure what the other checks look for.
  asio::awaitable<void> AfterLastWrites(const LastPhase& phase, TestOutcome* outcome);

 private:
  const AuditPlan plan_;
  const TestSetup& setup_;
  RunMemory memory_;
  std::shared_ptr<AuditSteps> steps_;
};

}  // namespace cleave
