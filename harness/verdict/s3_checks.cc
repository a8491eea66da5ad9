// See s3_checks.h.
#include "harness/verdict/s3_checks.h"

#include <algorithm>

#include "checkers/findings.h"
#include "checkers/register/linearizable.h"
#include "checkers/shapes/forms.h"
#include "harness/base/format.h"
#include "harness/history/anomalies.h"
#include "harness/record/refused_requests.h"
#include "harness/record/s3_promises.h"
#include "harness/verdict/s3_evidence.h"

namespace cleave {
namespace {

/// A GET that shows a refused PUT is right about the object, and the refusal was wrong.
CheckResult JudgeGetsBesideConditions(const History& history, const CheckOptions& options) {
  CheckOptions all = options;
  all.max_anomalies = SIZE_MAX;
  CheckResult result = RunChecker(*FindChecker("read-after-write"), history, all);
  result.judged_data = true;
  const size_t of_conditions = std::erase_if(result.anomalies, [&](const Anomaly& anomaly) {
    return AnomalyNamed(anomaly.name).Has(AnomalyInfo::kFailedWrite) &&
           std::ranges::any_of(anomaly.operations, [&](uint32_t i) {
             const Operation& op = history.operations()[i];
             return op.function == kCas && op.outcome == Outcome::kFail && !op.has_observed;
           });
  });
  result.anomaly_count -= of_conditions;
  if (of_conditions > 0 && result.anomalies.empty()) {
    result.verdict = Verdict::kValid;
    result.reason = "no read returned a replaced value";
  }
  if (result.anomalies.size() > options.max_anomalies)
    result.anomalies.resize(options.max_anomalies);
  return result;
}

CheckResult JudgeEtags(const History& history, const S3Answers& answers,
                       const CheckOptions& options) {
  CheckResult result = Judged(kEtagsCheck, history, options, [&](Findings* f) {
    for (uint32_t i = 0; i < history.operations().size(); ++i) {
      const Operation& op = f->op(i);
      if (answers.Error(op) != "shared-etag") continue;
      f->Report("shared-etag", op.key, {i}, [&] {
        return Explained{Format("The store gave one ETag to two bodies of {}, so If-Match cannot "
                                "tell them apart: {}.",
                                WordOf(f->values(), history.keys()[op.key]), answers.ErrorText(op)),
                         Json::object()};
      });
    }
    return Shown{.valid = "no ETag stood for two bodies of an object", .unknown = ""};
  });
  result.judged_data = true;
  return result;
}

}  // namespace

void AddS3Checks(const History& history, const TestOptions& test, const CheckOptions& options,
                 std::vector<CheckResult>* results) {
  const S3Answers answers(history, test);
  const std::string first = results->front().checker;
  if (first == "read-after-write" || first == "listing" || first == "linearizable") {
    DoubtDeniedGets(history, answers, &results->front());
    results->front().data[kShownRequests] = WordsOfUploads(history, answers);
  }
  if (first == "conditions") {
    CheckResult gets = JudgeGetsBesideConditions(history, options);
    const CheckerInfo alone = {"conditions", "", [&](const History& all, const CheckOptions& how) {
                                 return JudgeConditionsAlone(all, how,
                                                             gets.verdict == Verdict::kValid);
                               }};
    results->front() = RunChecker(alone, history, options);
    results->front().judged_data = true;
    DemandRaces(history, answers, &results->front());
    DoubtDeniedGets(history, answers, &gets);
    results->insert(results->begin() + 1, std::move(gets));
  }
  if (first == "conditions" || first == "linearizable")
    results->push_back(JudgeEtags(history, answers, options));
}

}  // namespace cleave
