// See refused_workload.h. JudgeRefusedFunctions lists the workload as not checked.
#include "harness/suite/results/refused_workload.h"

#include <algorithm>

#include "harness/base/json_at.h"

namespace cleave {

std::string RefusedWorkloadOf(const NightRun& run) {
  if (run.first.error.empty() || !run.first.anomalies.empty()) return "";
  for (const Json& gap : run.first.unchecked) {
    if (TextAt(gap, "check") != "functions") continue;
    std::string subject = TextAt(gap, "subject");
    if (std::ranges::count(run.explored.chosen, "workload=" + subject) > 0) return subject;
  }
  return "";
}

}  // namespace cleave
