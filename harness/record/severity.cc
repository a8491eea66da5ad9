// See severity.h.
#include "harness/record/severity.h"

#include <algorithm>

#include "harness/history/checks.h"

namespace cleave {
namespace {

Severity SeverityOfCheck(const CheckResult& result) {
  Severity worst = result.anomalies.empty() ? Severity::kWrongData : Severity::kCrash;
  for (const Anomaly& anomaly : result.anomalies)
    worst = std::min(worst, SeverityOf(result.checker, anomaly.name));
  return worst;
}

}  // namespace

const CheckResult* WorstCheck(const std::vector<CheckResult>& results) {
  const CheckResult* worst = nullptr;
  for (const CheckResult& result : results) {
    if (result.verdict != Verdict::kInvalid) continue;
    if (worst == nullptr || SeverityOfCheck(result) < SeverityOfCheck(*worst)) worst = &result;
  }
  return worst;
}

}  // namespace cleave
