// See audit.h.
#include "harness/run/audit/audit.h"

#include "harness/run/audit/audit_record.h"
#include "harness/run/audit/audit_steps.h"

namespace cleave {
namespace {

bool HasFailedOtherwise(const TestOutcome& outcome, bool unless_unready = false) {
  const Recovery& recovery = outcome.recovery;
  return outcome.interrupted || !outcome.violation.empty() || !outcome.error.empty() ||
         (!recovery.missing.empty() && !unless_unready) || !recovery.unreadable.empty() ||
         !recovery.unwritable.empty() || !recovery.untested.empty();
}

/// Why an audit could blame a correct store; "" if it cannot.
std::string WhyNoAudit(const TestSetup& setup, const LastPhase& phase, const Recovery& recovery) {
  if (phase.recovery.limit == 0) return "--recovery-time is 0";
  if (!recovery.excuses.empty()) return recovery.excuses.front();
  for (const auto& node : setup.cluster.nodes()) {
    if (!node->Running()) return node->name() + " does not run";
    if (setup.nemesis == nullptr || setup.options.audit) continue;
    for (const Excuse& excuse : setup.nemesis->ExcusesOf(node->name())) {
      if (excuse.worst == ExitKind::kMemoryError) return excuse.fault + " may have damaged data";
    }
  }
  return "";
}

}  // namespace

std::string Audit::WaitsFor() const {
  if (touring_) return "each node to lead";
  return working_ ? steps_->WaitsFor() : "";
}

asio::awaitable<void> Audit::BeforeLastWrites(const LastPhase& phase, TestOutcome* outcome) {
  // The shrinker plays many lists of requests in one run. A list that keeps a node from becoming
  // ready must not hide what the others have done.
  const bool shrinking = !setup_.options.requests.empty();
  if (HasFailedOtherwise(*outcome, shrinking) || *phase.recovery.give_up) co_return;
  const std::string why_not = WhyNoAudit(setup_, phase, outcome->recovery);
  if (why_not.empty()) {
    steps_ = StepsOfAudit(plan_, setup_, memory_, phase, outcome->interrupted);
    working_ = true;
    co_await steps_->Look();
    const auto stop = [&] { return HasFailedOtherwise(*outcome) || *phase.recovery.give_up; };
    const LeaderTour tour = {setup_, phase, plan_.handover, stop};
    touring_ = plan_.reads_replicas;
    if (touring_) co_await ReadEveryReplica(tour, steps_->record());
    touring_ = false;
    working_ = false;
    outcome->audit = steps_->Record();
  } else if (plan_.dump || setup_.options.audit) {
    AuditRecord record;
    record.NotOffered("the stored data", why_not);
    record.Judged(false);
    outcome->audit = record.json();
  }
}

asio::awaitable<void> Audit::AfterLastWrites(const LastPhase& phase, TestOutcome* outcome) {
  if (steps_ && !HasFailedOtherwise(*outcome) && !*phase.recovery.give_up) {
    working_ = true;
    co_await steps_->RestoreAndRestart();
    working_ = false;
    outcome->audit = steps_->Record();
  }
  steps_ = nullptr;  // It holds the dumps.
  if (!outcome->audit.contains("failed")) co_return;
  for (const Json& what : outcome->audit["failed"]) {
    phase.recovery.warn("the audit could not check " + what.get<std::string>());
  }
}

}  // namespace cleave
