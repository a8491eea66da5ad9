// See audit.h.
#include "harness/controller/phases/audit/audit.h"

#include <algorithm>
#include <map>

#include "harness/base/format.h"
#include "harness/base/status.h"
#include "harness/controller/phases/audit/audit_record.h"
#include "harness/controller/phases/audit/audit_steps.h"

namespace cleave {
namespace {

constexpr char kOverBudget[] = "the search had used up its budget";

/// The nodes whose data a fault may have damaged for good, each with that fault.
std::map<std::string, std::string> DamagedNodes(const TestSetup& setup) {
  std::map<std::string, std::string> damaged;
  if (setup.nemesis == nullptr) return damaged;
  for (const auto& node : setup.cluster.nodes()) {
    for (const Excuse& excuse : setup.nemesis->ExcusesOf(node->name())) {
      if (excuse.worst == ExitKind::kMemoryError) damaged[node->name()] = excuse.fault;
    }
  }
  return damaged;
}

/// An audit of a store that is not at rest could blame a correct one. A server that runs on
/// with a damaged file leaves its fault unhealed, but that node is the one to look at.
Status CheckStoreAtRest(const TestSetup& setup, const LastPhase& phase, const Recovery& recovery) {
  if (phase.recovery.limit == 0) return std::unexpected("--recovery-time is 0");
  const auto damaged = DamagedNodes(setup);
  for (const std::string& excuse : recovery.excuses) {
    const auto names_it = [&excuse](const auto& node) {
      return excuse.starts_with(node.second + " ");
    };
    if (std::ranges::none_of(damaged, names_it)) return std::unexpected(excuse);
  }
  for (const auto& node : setup.cluster.nodes()) {
    if (!node->Running()) return std::unexpected(Format("{} does not run", node->name()));
  }
  return {};
}

}  // namespace

bool HasFailedOtherwise(const TestOutcome& outcome, bool unless_unready) {
  const Recovery& recovery = outcome.recovery;
  return outcome.interrupted || !outcome.violation.empty() || !outcome.error.empty() ||
         (!recovery.missing.empty() && !unless_unready) || !recovery.unreadable.empty() ||
         !recovery.unwritable.empty() || !recovery.untested.empty();
}

std::string Audit::WaitsFor() const {
  if (touring_) return "each node to lead";
  return working_ ? steps_->WaitsFor() : "";
}

/// A budget that does not even cover a run's start asks for one whole run.
asio::awaitable<void> Audit::BeforeClients() {
  began_in_budget_ = setup_.search_ends > std::chrono::steady_clock::now();
  co_return;
}

bool Audit::IsOverBudget() const {
  return began_in_budget_ && setup_.search_ends < std::chrono::steady_clock::now();
}

asio::awaitable<void> Audit::BeforeLastWrites(const LastPhase& phase, TestOutcome* outcome) {
  // The shrinker plays many lists of requests in one run. A list that keeps a node from becoming
  // ready must not hide what the others have done.
  const bool shrinking = !setup_.options.requests.empty();
  if (HasFailedOtherwise(*outcome, shrinking) || *phase.recovery.give_up) co_return;
  std::string why_not = CheckStoreAtRest(setup_, phase, outcome->recovery).error_or("");
  const auto stop = [&] { return HasFailedOtherwise(*outcome) || *phase.recovery.give_up; };
  const auto cut_short = [this]() -> std::string { return IsOverBudget() ? kOverBudget : ""; };
  const LeaderTour tour = {setup_, phase, plan_.handover, stop, cut_short};
  const auto damaged = DamagedNodes(setup_);
  // A correct store may keep a damaged copy that it never serves, so only --audit compares files.
  // But clients must get the right answers from every node that can lead.
  if (why_not.empty() && !damaged.empty() && !setup_.options.audit) {
    why_not = Format("{} may have damaged data", damaged.begin()->second);
    touring_ = plan_.reads_replicas && !phase.recovery.unhealed.empty() &&
               2 * damaged.size() < setup_.cluster.nodes().size();
  }
  if (why_not.empty()) {
    steps_ = StepsOfAudit(plan_, setup_, memory_, phase, outcome->interrupted);
    working_ = true;
    co_await steps_->Look();
    touring_ = plan_.reads_replicas && !IsOverBudget();
    if (plan_.reads_replicas && !touring_)
      steps_->record()->NotOffered("each replica", kOverBudget);
    if (touring_) co_await ReadEveryReplica(tour, steps_->record());
    touring_ = false;
    working_ = false;
    outcome->audit = steps_->Record();
  } else if (touring_) {
    AuditRecord record;
    co_await ReadEveryReplica(tour, &record);
    touring_ = false;
    record.Judged(false);
    outcome->audit = record.json();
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
    co_await steps_->RestoreAndRestart(IsOverBudget() ? kOverBudget : "");
    working_ = false;
    outcome->audit = steps_->Record();
  }
  steps_ = nullptr;  // It holds the dumps.
  for (const Unchecked& step : UnfinishedOfAudit(outcome->audit)) {
    phase.recovery.warn(Format("the audit could not check {}", step.Words()));
  }
}

}  // namespace cleave
