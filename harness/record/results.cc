// See results.h.
#include "harness/record/results.h"

#include <algorithm>
#include <fstream>
#include <sstream>

#include "harness/history/checks.h"
#include "harness/record/cited_operations.h"
#include "harness/record/older_runs.h"

namespace cleave {
namespace {

std::vector<std::string> TextsAt(const Json& json, std::string_view list) {
  std::vector<std::string> texts;
  for (const Json& one : ListAt(json, list)) texts.push_back(TextAt(one, "text"));
  return texts;
}

Anomaly AnomalyFromJson(const Json& json, const History& history) {
  return {.name = TextAt(json, "name", "anomaly"),
          .explanation = TextAt(json, "explanation"),
          .operations = OperationsOf(json, history),
          .detail = At(json, "detail"),
          .kind = json.contains("kind") ? TextAt(json, "kind") : KindOfOlderAnomaly(json),
          .log_line = TextAt(json, "log-line")};
}

CheckResult CheckResultFromJson(const Json& json, const History& history) {
  CheckResult check;
  check.checker = TextAt(json, "checker");
  check.verdict = VerdictNamed(TextAt(json, "verdict")).value_or(Verdict::kUnknown);
  check.reason = TextAt(json, "reason") + RestOfOlderReason(json);
  check.anomaly_count = CountAt(json, "anomaly-count");
  check.data = At(json, "data");
  check.applies = TextAt(json, "ending") != EndingName(CheckEnding::kDoesNotApply);
  for (const Json& gap : ListAt(json, "unchecked"))
    check.unchecked.push_back(UncheckedFromJson(gap));
  // Releases that wrote no "ending" have the store's own words only inside the explanation.
  const Json older = json.contains("ending") ? Json() : CompleteOlderResult(json);
  for (const Json& anomaly : ListAt(older.is_null() ? json : older, "anomalies"))
    check.anomalies.push_back(AnomalyFromJson(anomaly, history));
  return check;
}

}  // namespace

std::string WarningOfCheck(const Json& data) { return TextAt(data, "warning"); }

std::vector<std::string> DoubtsOfCheck(const Json& data) { return TextsAt(data, "lint"); }

const CheckResult* Judgement::Find(std::string_view check) const {
  const auto found = std::ranges::find(results, check, &CheckResult::checker);
  return found == results.end() ? nullptr : &*found;
}

const Json& Judgement::DataOf(std::string_view check) const {
  static const Json kNone;
  const CheckResult* found = Find(check);
  return found == nullptr ? kNone : found->data;
}

const CheckResult* Judgement::JudgeOfData() const {
  const auto judge = std::ranges::find_if(results, [](const CheckResult& check) {
    return !CheckNamed(check.checker).Has(CheckInfo::kLeads);
  });
  return judge == results.end() ? nullptr : &*judge;
}

std::vector<std::string> Judgement::Warnings(bool untested) const {
  std::vector<std::string> warnings;
  for (const CheckResult& check : results) {
    if (untested) warnings.push_back(WarningOfCheck(check.data));
    std::ranges::copy(DoubtsOfCheck(check.data), std::back_inserter(warnings));
  }
  std::erase(warnings, "");
  return warnings;
}

std::vector<std::string> Judgement::HealthWarnings() const { return TextsAt(health, "warnings"); }

std::vector<std::pair<const CheckResult*, const Anomaly*>> AnomaliesOf(const Judgement& judgement) {
  std::vector<std::pair<const CheckResult*, const Anomaly*>> all;
  for (const CheckResult& check : judgement.results) {
    for (const Anomaly& anomaly : check.anomalies) all.emplace_back(&check, &anomaly);
  }
  return all;
}

std::optional<Verdict> VerdictNamed(std::string_view name) {
  using enum Verdict;
  for (const Verdict verdict : {kValid, kUnknown, kVacuous, kInvalid}) {
    if (name == VerdictName(verdict)) return verdict;
  }
  return std::nullopt;
}

Judgement JudgementFromJson(const Json& results, const History& history) {
  const std::optional<Verdict> verdict = VerdictNamed(TextAt(results, "verdict"));
  Judgement judgement = verdict ? Judgement{*verdict} : Judgement::None();
  for (const Json& check : ListAt(results, "checkers"))
    judgement.results.push_back(CheckResultFromJson(check, history));
  judgement.promise = TextAt(results, "promise");
  judgement.proven = TextAt(results, "checked");
  judgement.health = At(results, "health");
  judgement.effort = EffortFromJson(At(results, "effort"));
  if (At(results, "summary").is_object()) judgement.summary = SummaryFromJson(results["summary"]);
  judgement.left_out = OmissionsFromJson(At(results, "left_out"));
  return judgement;
}

Json TryReadResults(const std::filesystem::path& run) {
  std::ostringstream text;
  text << std::ifstream(run / "results.json").rdbuf();
  return TryParseJson(text.str());
}

Position EventOfViolation(const TestRecord& test) {
  return test.early.event < 0 ? kNever : static_cast<Position>(test.early.event);
}

}  // namespace cleave
