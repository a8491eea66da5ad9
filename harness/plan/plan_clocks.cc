// See plan_clocks.h.
#include "harness/plan/plan_clocks.h"

#include <algorithm>
#include <format>

#include "harness/base/json_at.h"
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

std::string WhyNoClientClocks(const Plan& plan) {
  if (!IsLocal(plan.options)) return "it needs nodes on this machine";
  if (plan.workload.client_file.empty() && HasBuiltInClient(*plan.target)) {
    return "it needs a client program, and Cleave sends this target's requests itself";
  }
  // Linux lets only one process answer the system calls of a program.
  if (!plan.options.run.empty()) return "it cannot be combined with --run";
  for (const FaultInfo* fault : plan.faults) {
    if (StrikesClients(*fault)) return "it cannot be combined with " + fault->name;
  }
  return "";
}

bool SkewsClients(const Json& step) {
  return At(step, kWithClients) == true || At(step, "shape") == kWithClients;
}

}  // namespace

bool HasClientClocks(const Plan& plan) {
  const TestOptions& options = plan.options;
  const bool asked =
      std::ranges::contains(options.nemesis, std::string("clock:") + kWithClients) ||
      std::ranges::any_of(plan.schedule.faults, SkewsClients, &ScheduledFault::value);
  if (!asked && !std::ranges::contains(options.sequences, kSlowClockSequence)) return false;
  const std::string why = WhyNoClientClocks(plan);
  if (asked && !why.empty()) throw UsageError("a skew of the clients is impossible: " + why);
  return why.empty();
}

std::string WhyNoFasterTime(const Plan& plan) {
  if (!IsLocal(plan.options) || TestsDirectory(plan.options)) {
    return "faster time needs nodes on this machine";
  }
  return plan.options.run.empty() ? "" : "faster time does not reach the commands of --run";
}

bool WantsFasterTime(const Plan& plan) {
  return plan.options.time_rate > 1 || !plan.target->stack.empty() || RecordsEffects(plan);
}

bool HasFasterTime(const Plan& plan) {
  return WantsFasterTime(plan) && WhyNoFasterTime(plan).empty() &&
         WhyMachineLacks(kClocksMechanism).empty();
}

void RequireTimeRate(const Plan& plan) {
  const int rate = plan.options.time_rate;
  if (rate < 1 || rate > kHighestTimeRate) {
    throw UsageError(std::format("--time-rate must be between 1 and {}", kHighestTimeRate));
  }
  const std::string why = WhyNoFasterTime(plan);
  if (rate > 1 && !why.empty()) throw UsageError("--time-rate is impossible: " + why);
}

}  // namespace cleave
