// See judge_run.h.
#include "harness/controller/judge/judge_run.h"

#include <algorithm>

#include "checkers/run/lost_keys.h"
#include "checkers/run/torn_values.h"
#include "harness/controller/judge/judge_crashes.h"
#include "harness/controller/judge/judge_points.h"

namespace cleave {

void AddRunChecks(const History& history, Judgement* judgement, bool own_workload) {
  for (CheckResult& result : judgement->results) {
    if (result.checker == "recovery") ExplainMissingNodes(history, &result);
  }
  // It comes first, because it explains why the other checkers find a value that nobody wrote.
  if (const auto torn = FindTornValues(history)) {
    judgement->results.insert(judgement->results.begin(), *torn);
    judgement->verdict = Verdict::kInvalid;
  }
  std::optional<CheckResult> lost = own_workload ? std::nullopt : FindLostKeys(history);
  // Other anomalies, such as lost updates, would show up again under this name.
  const bool clean = !own_workload && judgement->verdict != Verdict::kInvalid;
  if (clean && !lost) lost = FindLostLastWrites(history);
  for (const auto& result : {lost, JudgeCrashes(history), SummarizePoints(history)}) {
    if (!result) continue;
    judgement->results.push_back(*result);
    judgement->verdict = std::max(judgement->verdict, result->verdict);
  }
}

}  // namespace cleave
