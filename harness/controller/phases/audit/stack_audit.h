// Audits each store of a stack by itself, as the last step of the run. The application is stopped
// first, because a store is not at rest while a worker sends its heartbeats.
#pragma once

#include "harness/controller/phases/audit/audit.h"

namespace cleave {

class StackAudit : public RunPart {
 public:
  /// Gets the setup of one store, and its place in the stack.
  using PlanOfStore = std::function<AuditPlan(const TestSetup& store, const StackRole& role)>;

  StackAudit(const TestSetup& setup, std::vector<StackRole> roles, PlanOfStore plan)
      : setup_(setup), roles_(std::move(roles)), plan_(std::move(plan)) {}

  asio::awaitable<void> AtRest(const LastPhase& phase, Rest rest, TestOutcome* outcome) override;
  std::string WaitsFor() const override { return audit_ ? audit_->WaitsFor() : ""; }

 private:
  asio::awaitable<Json> AuditStore(size_t index, const LastPhase& phase, TestOutcome outcome);

  const TestSetup& setup_;
  const std::vector<StackRole> roles_;
  const PlanOfStore plan_;
  std::unique_ptr<Audit> audit_;  // while it works
};

}  // namespace cleave
