// See judge_repair.h. The final reads and the audit judge the data, and this only describes it.
#include "harness/verdict/judge_repair.h"

#include <algorithm>

#include "harness/base/format.h"
#include "harness/base/json_at.h"
#include "harness/history/anomalies.h"
#include "harness/history/convergence.h"
#include "harness/history/run_course.h"
#include "harness/history/verdict_words.h"

namespace cleave {
namespace {

Json JsonOfDisagreement(const Disagreement& seen) {
  return {{"compared", seen.compared}, {"differing", seen.differing}, {"example", seen.example}};
}

std::string WordsOfDisagreement(const Json& seen) {
  if (CountAt(seen, "compared") == 0) return "could not be compared";
  const std::string all = CountOf(CountAt(seen, "compared"), "object");
  if (CountAt(seen, "differing") == 0) return Format("agreed on {}", all);
  const std::string example = TextAt(seen, "example");
  return Format("differed in {} of {}{}", Grouped(CountAt(seen, "differing")), all,
                example.empty() ? "" : Format(", such as {}", example));
}

}  // namespace

Json ToJson(const RepairRecord& record) {
  return {{"before", JsonOfDisagreement(record.before)},
          {"after", JsonOfDisagreement(record.after)},
          {"failure", record.failure},
          {"tried", record.tried}};
}

std::optional<CheckResult> JudgeRepair(const RunFacts& facts) {
  const auto marks = facts.run.history.course().Marks({kRepairMark});
  if (marks.empty()) return std::nullopt;
  CheckResult result;
  const Json& record = result.data = marks.front().get().value;
  const std::string failure = TextAt(record, "failure");
  if (failure.empty()) {
    result.reason =
        Format("before the repair, the replicas {}; afterwards they {}",
               WordsOfDisagreement(At(record, "before")), WordsOfDisagreement(At(record, "after")));
    return result;
  }
  // Under a stronger promise, the clients' answers must be right without any repair.
  const bool weak = OnlyConverges(facts.judges.promise);
  const auto covers = [weak](const CheckResult&, const Anomaly& anomaly) {
    return AnomalyNamed(anomaly.name)
        .Has(weak ? AnomalyInfo::kMayConverge : AnomalyInfo::kDivergence);
  };
  facts.doubts->push_back({failure, covers});
  result.reason = failure;
  result.applies = At(record, "tried") == true;
  if (result.applies) result.verdict = Verdict::kUnknown;
  return result;
}

}  // namespace cleave
