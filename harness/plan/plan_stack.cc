// See plan_stack.h.
#include "harness/plan/plan_stack.h"

#include "checkers/promise.h"
#include "harness/base/format.h"
#include "harness/base/suggest.h"
#include "harness/plan/play_sequences.h"
#include "harness/record/request/run_place.h"
#include "workloads/agreement.h"
#include "workloads/built_in.h"

namespace cleave {
namespace {

void RequireEffectsOfJobs(const Plan& plan) {
  const TargetInfo& target = *plan.target;
  const std::vector<std::string> known = {kRunOfJob, "acquire", "release"};
  for (const auto& [function, pattern] : target.traits.effects) {
    if (std::ranges::contains(known, function)) continue;
    throw UsageError(UnknownWord("effect for the workload jobs", function, known));
  }
  if (target.traits.effects.contains(kRunOfJob) && plan.workload.functions.empty()) {
    throw UsageError(R"(the effect "dequeue" needs a "client" that can "enqueue" a job)");
  }
}

}  // namespace

void ChooseForStack(const TestRequest& request, const TargetInfo& target, TestOptions* options) {
  constexpr int64_t kLongestRoundOfStack = 900 * kSecond;
  if (target.stack.empty() || !HasSequences(target, *options)) return;
  if (request.Has(&TestOptions::time_limit) || request.Has(&TestOptions::ops)) return;
  if (options->rounds == 0) options->rounds = 1;
  options->time_limit = options->rounds * kLongestRoundOfStack;
}

void PlanStack(Plan* plan) {
  const TargetInfo& target = *plan->target;
  TestOptions& options = plan->options;
  if (!IsLocal(options) && (!target.stack.empty() || RecordsEffects(*plan))) {
    throw UsageError(
        Format("{} has {}, so it runs only on this machine: leave out --cluster and --connect",
               target.file.filename().string(),
               target.stack.empty() ? R"("effects")" : "roles with their own targets"));
  }
  if (plan->workload.checkers.front() == kJobsWorkload) RequireEffectsOfJobs(*plan);
  const bool lags = !options.consistency.empty() && !ForbidsStaleReads({options.consistency});
  if (options.max_lag == 0 && lags && CanConverge(plan->workload))
    options.max_lag = target.traits.max_lag;
}

bool RecordsEffects(const Plan& plan) {
  const Workload& workload = plan.workload;
  if (plan.target->traits.effects.empty()) return false;
  return workload.checkers.front() == kJobsWorkload || (workload.file && !workload.follows_promise);
}

}  // namespace cleave
