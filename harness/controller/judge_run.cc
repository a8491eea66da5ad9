// See judge_run.h.
#include "harness/controller/judge_run.h"

#include <algorithm>

#include "checkers/run/lost_keys.h"
#include "harness/controller/judge_crashes.h"

namespace cleave {

void AddRunChecks(const History& history, Judgement* judgement) {
  for (const auto& result : {FindLostKeys(history), JudgeCrashes(history)}) {
    if (!result) continue;
    judgement->results.push_back(*result);
    judgement->verdict = std::max(judgement->verdict, result->verdict);
  }
}

}  // namespace cleave
