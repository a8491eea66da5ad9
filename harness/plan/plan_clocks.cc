// See plan_clocks.h.
#include "harness/plan/plan_clocks.h"

#include <algorithm>

#include "harness/base/format.h"
#include "harness/base/json_at.h"
#include "harness/base/status.h"
#include "harness/base/suggest.h"
#include "harness/plan/mechanisms.h"
#include "harness/plan/plan_stack.h"
#include "harness/record/directory_record.h"
#include "harness/record/request/run_place.h"
#include "harness/run/clients/client_clocks.h"
#include "harness/run/faults/nodes_time.h"
#include "nemesis/registry.h"
#include "nemesis/sequences/sequences.h"
#include "targets/described/own_workloads.h"

namespace cleave {
namespace {

Status CheckClientClocks(const Plan& plan) {
  if (!IsLocal(plan.options)) return std::unexpected("it needs nodes on this machine");
  if (plan.workload.client_file.empty() && HasBuiltInClient(*plan.target)) {
    return std::unexpected(
        "it needs a client program, and Cleave sends this target's requests itself");
  }
  // Linux lets only one process answer the system calls of a program.
  if (!plan.options.run.empty()) return std::unexpected("it cannot be combined with --run");
  for (const FaultInfo* fault : plan.faults) {
    if (StrikesClients(*fault))
      return std::unexpected(Format("it cannot be combined with {}", fault->name));
  }
  return {};
}

bool SkewsClients(const Json& step) {
  return At(step, kWithClients) == true || At(step, "shape") == kWithClients;
}

}  // namespace

bool HasClientClocks(const Plan& plan) {
  const TestOptions& options = plan.options;
  const bool asked =
      std::ranges::contains(options.nemesis, Format("clock:{}", kWithClients)) ||
      std::ranges::any_of(plan.schedule.faults, SkewsClients, &ScheduledFault::value);
  if (!asked && !std::ranges::contains(options.sequences, kSlowClockSequence)) return false;
  const Status possible = CheckClientClocks(plan);
  if (asked && !possible)
    throw UsageError(Format("a skew of the clients is impossible: {}", possible.error()));
  return possible.has_value();
}

Status CheckFasterTime(const Plan& plan) {
  if (!IsLocal(plan.options) || TestsDirectory(plan.options)) {
    return std::unexpected("faster time needs nodes on this machine");
  }
  if (plan.options.run.empty()) return {};
  return std::unexpected("faster time does not reach the commands of --run");
}

bool WantsFasterTime(const Plan& plan) {
  return plan.options.time_rate > 1 || !plan.target->stack.empty() || RecordsEffects(plan);
}

bool HasFasterTime(const Plan& plan) {
  return WantsFasterTime(plan) && CheckFasterTime(plan) &&
         WhyMachineLacks(kClocksMechanism).empty();
}

void RequireTimeRate(const Plan& plan) {
  const int rate = plan.options.time_rate;
  if (rate < 1 || rate > kHighestTimeRate) {
    throw UsageError(Format("--time-rate must be between 1 and {}", kHighestTimeRate));
  }
  const Status possible = CheckFasterTime(plan);
  if (rate > 1 && !possible)
    throw UsageError(Format("--time-rate is impossible: {}", possible.error()));
}

}  // namespace cleave
