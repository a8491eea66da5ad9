// The audit at the end of a run: it compares the replicas with each other, with a backup, and with
// themselves after a restart. README.md has the rules.
#pragma once

#include "harness/controller/phases/audit/leader_tour.h"
#include "harness/controller/phases/audit/run_memory.h"
#include "harness/run/test.h"

namespace cleave {

class AuditSteps;

/// Whether the run has failed already, so that it needs no audit.
bool HasFailedOtherwise(const TestOutcome& outcome, bool unless_unready = false);

class Audit : public RunPart {
 public:
  Audit(AuditPlan plan, const TestSetup& setup, std::span<const FaultInfo> faults)
      : plan_(std::move(plan)),
        setup_(setup),
        memory_(setup.cluster, faults, !plan_.reads_may_lag, !setup.workload.client_file.empty()) {}

  void Take(const Event& event, RunPhase phase) override {
    memory_.Take(event, phase == RunPhase::kFinal);
  }
  void TakeUnrecorded(const Event& event) override { memory_.Take(event, false); }
  asio::awaitable<void> BeforeClients() override;
  /// Sets `outcome->audit`, unless there is nothing to audit or the run has failed already.
  asio::awaitable<void> AtRest(const LastPhase& phase, Rest rest, TestOutcome* outcome) override {
    return rest == kBeforeLastWrites ? BeforeLastWrites(phase, outcome)
                                     : AfterLastWrites(phase, outcome);
  }
  std::string WaitsFor() const override;

 private:
  /// Compares the replicas, before the last writes can overwrite a difference.
  asio::awaitable<void> BeforeLastWrites(const LastPhase& phase, TestOutcome* outcome);
  /// The restart comes after all else, so that it cannot cure what the other checks look for.
  asio::awaitable<void> AfterLastWrites(const LastPhase& phase, TestOutcome* outcome);
  /// Whether the run belongs to a search that has used up its budget meanwhile. It then begins no
  /// step that strikes nodes, because those take long.
  bool IsOverBudget() const;

  const AuditPlan plan_;
  const TestSetup& setup_;
  RunMemory memory_;
  std::shared_ptr<AuditSteps> steps_;
  bool working_ = false, touring_ = false, began_in_budget_ = false;
};

}  // namespace cleave
