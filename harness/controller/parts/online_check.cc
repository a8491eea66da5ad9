// Judges the history while the run goes on.
#include "checkers/online/online.h"
#include "checkers/promise.h"
#include "checkers/transactions/consistency_models.h"
#include "harness/controller/parts/parts.h"
#include "harness/run/clients/large_values.h"
#include "harness/verdict/judge.h"

namespace cleave {
namespace {

std::string ViolationWords(const OnlineViolation& violation) {
  return violation.anomaly + (violation.key.empty() ? "" : " of key " + violation.key) +
         " at event " + std::to_string(violation.event);
}

/// The verdict so far, for the progress line.
std::string OnlineWords(const OnlineChecker& online) {
  if (online.violation()) return "INVALID: " + online.violation()->anomaly;
  if (online.judged() == 0) return "no verdict yet";
  if (online.left_out() == 0) return "valid so far";
  return "valid so far (" + std::to_string(online.left_out()) + " operations left to the end)";
}

/// `large`: values can be torn.
TestSetup::Online JudgeOnline(const std::shared_ptr<OnlineChecker>& checker, bool large) {
  const auto found = std::make_shared<EarlyViolation>();
  const auto take = [checker, large, found](const Event& event) -> std::string {
    if (large && (HasTornValue(event.value) || HasTornValue(event.observed))) {
      *found = {"torn-value", event.index};
      return "torn-value at event " + std::to_string(event.index);
    }
    checker->Take(event);
    const auto& violation = checker->violation();
    if (!violation) return "";
    *found = {violation->anomaly, static_cast<int64_t>(violation->event)};
    return ViolationWords(*violation);
  };
  return {take, [checker] { return OnlineWords(*checker); }, [found] { return *found; }};
}

}  // namespace

void SetUpOnlineCheck(const LiveRun& run) {
  const TestOptions& options = run.plan.options;
  const Workload& workload = run.plan.workload;
  run.setup.fresh_reads = FindConsistencyModel(options.consistency) != nullptr &&
                          ForbidsStaleReads({options.consistency});
  if (!options.online || !workload.usual_values || !workload.follows_promise) return;
  const Judges judges = JudgesOf(workload.checkers, {options.consistency});
  const std::shared_ptr<OnlineChecker> checker =
      MakeOnlineChecker(judges.checkers.front(), judges.options);
  if (checker) run.setup.online = JudgeOnline(checker, options.value_size > 0);
}

}  // namespace cleave
