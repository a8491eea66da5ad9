// See last_write.h.
#include "harness/verdict/last_write.h"

#include <algorithm>

#include "harness/base/format.h"
#include "harness/history/anomalies.h"
#include "harness/history/verdict_words.h"

namespace cleave {

void CiteLastWrite(const History& history, Anomaly* anomaly) {
  const auto ops = history.operations();
  std::vector<uint32_t>& cited = anomaly->operations;
  const auto reads = [&ops](uint32_t i) { return ops[i].function == kRead; };
  if (!AnomalyNamed(anomaly->name).Has(AnomalyInfo::kDivergence)) return;
  if (cited.empty() || !std::ranges::all_of(cited, reads)) return;
  for (uint32_t i = std::ranges::min(cited); i-- > 0;) {
    const Operation& op = ops[i];
    const bool replaces = op.function == kWrite || op.function == kCas || op.function == kDelete;
    if (!replaces || op.key != ops[cited[0]].key || op.outcome == Outcome::kFail) continue;
    cited.insert(cited.begin(), i);
    anomaly->explanation +=
        Format(" The last change of the key was `{}`{}{}", history.Describe(i), OnNode(history, i),
               op.outcome == Outcome::kOk ? "." : ", whose outcome is unknown.");
    return;
  }
}

}  // namespace cleave
