// See severity.h.
#include "harness/run/record/severity.h"

#include <algorithm>
#include <string>

namespace cleave {
namespace {

/// With a space around each name. A torn value explains the losses that come with it.
constexpr std::pair<Severity, std::string_view> kNamesBySeverity[] = {
    {Severity::kLostData, " lost lost-write lost-append rpo-exceeded torn-value "},
    {Severity::kBrokenInvariant,
     " two-leaders term-went-back state-differs position-went-back rule-broken "},
    {Severity::kNoRecovery, " did-not-recover majority-unavailable rto-exceeded "},
    {Severity::kCrash, " crashed "}};

Severity SeverityOfCheck(const CheckResult& result) {
  Severity worst = result.anomalies.empty() ? Severity::kWrongData : Severity::kCrash;
  for (const Anomaly& anomaly : result.anomalies) worst = std::min(worst, SeverityOf(anomaly.name));
  return worst;
}

}  // namespace

Severity SeverityOf(std::string_view anomaly) {
  const std::string word = " " + std::string(anomaly) + " ";
  for (const auto& [severity, names] : kNamesBySeverity) {
    if (names.find(word) != std::string_view::npos) return severity;
  }
  return Severity::kWrongData;
}

const CheckResult* WorstCheck(const std::vector<CheckResult>& results) {
  const CheckResult* worst = nullptr;
  for (const CheckResult& result : results) {
    if (result.verdict != Verdict::kInvalid) continue;
    if (worst == nullptr || SeverityOfCheck(result) < SeverityOfCheck(*worst)) worst = &result;
  }
  return worst;
}

}  // namespace cleave
