// See refused_workload.h. JudgeRefusedFunctions lists the workload as not checked.
#include "harness/commands/suite/results/refused_workload.h"

#include <algorithm>

#include "harness/base/json_at.h"
#include "harness/record/run_effort.h"

namespace cleave {

std::string RefusedWorkloadOf(const NightRun& run) {
  if (run.first.error.empty() || !run.first.anomalies.empty()) return "";
  for (const Json& gap : run.first.unchecked) {
    if (TextAt(gap, "check") != "functions") continue;
    std::string subject = TextAt(gap, "subject");
    if (std::ranges::contains(run.explored.chosen, "workload=" + subject)) return subject;
  }
  return "";
}

std::string RefusedChoiceOf(const NightRun& run) {
  if (const std::string name = RefusedWorkloadOf(run); !name.empty()) return "workload=" + name;
  const std::optional<RunEffort> effort = run.first.judgement.effort;
  if (!effort || effort->writes > 0 || !run.first.anomalies.empty()) return "";
  for (const std::string& choice : run.explored.chosen) {
    if (choice.starts_with("value-size=")) return choice;
  }
  return "";
}

}  // namespace cleave
