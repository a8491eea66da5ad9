// See judge_recovery.h.
#include "harness/controller/judge_recovery.h"

#include "harness/base/words.h"
#include "harness/history/verdict_words.h"

namespace cleave {

CheckResult JudgeRecovery(const Recovery& recovery, bool failed) {
  CheckResult result;
  result.checker = "recovery";
  const std::string time = Duration(recovery.waited);
  if (recovery.missing.empty()) {
    result.reason = "every node served again at the end, after " + time;
    return result;
  }
  std::vector<std::string> nodes, excuses = recovery.excuses;
  for (const auto& [node, seen] : recovery.missing) nodes.push_back(node);
  if (failed) excuses.emplace_back("the run failed");
  result.reason = "did not recover: " + Join(nodes) + " did not serve again within " + time;
  if (!excuses.empty()) {
    result.verdict = Verdict::kUnknown;
    result.reason += "; the store may not be to blame: " + Join(excuses);
    for (const auto& [node, seen] : recovery.missing) result.reason += "\n" + seen;
    return result;
  }
  result.verdict = Verdict::kInvalid;
  result.anomaly_count = recovery.missing.size();
  for (const auto& [node, seen] : recovery.missing) {
    result.anomalies.push_back({.name = "did-not-recover",
                                .explanation = node + " did not serve again within " + time +
                                               ", although every fault was healed.\n" + seen,
                                .operations = {},
                                .detail = nullptr});
  }
  return result;
}

}  // namespace cleave
