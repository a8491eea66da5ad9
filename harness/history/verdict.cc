// Verdict names, exit codes and the results.json form.
#include "harness/history/verdict.h"

#include <algorithm>

#include "harness/base/json_at.h"
#include "harness/history/anomalies.h"
#include "harness/history/history.h"
#include "harness/history/result_parts.h"
#include "harness/history/verdict_words.h"

namespace cleave {
namespace {

/// The ids by which a suite accepts a whole family.
Json NamesOfFamilies(unsigned families) {
  Json names = Json::array();
  if ((families & kLosesWrites) != 0) names.push_back("lost-writes");
  if ((families & kAnswersWrongly) != 0) names.push_back("wrong-answers");
  if ((families & kBreaksIsolation) != 0) names.push_back("isolation");
  return names;
}

}  // namespace

const char* VerdictName(Verdict verdict) {
  constexpr const char* kNames[] = {"valid", "unknown", "vacuous", "invalid"};
  return kNames[static_cast<size_t>(verdict)];
}

int ExitCode(Verdict verdict) {
  switch (verdict) {
    case Verdict::kValid: return 0;
    case Verdict::kInvalid: return 1;
    default: return 2;
  }
}

std::string KindOfName(const std::string& name, const Json& detail) {
  // After a migration a row of the new store can be stale, whoever reads it.
  if (name == "stale" && detail.contains("row")) return "stale row";
  const std::string_view kind = AnomalyNamed(name).kind;
  return kind.empty() ? name : std::string(kind);
}

unsigned FamiliesOf(const std::string& name, const std::string& kind) {
  const AnomalyInfo named = AnomalyNamed(name);
  return named.Has(AnomalyInfo::kNeedsClock) ? named.families : AnomalyNamed(kind).families;
}

const char* EndingName(CheckEnding ending) {
  constexpr const char* kNames[] = {"proved", "found-anomaly", "does-not-apply", "unfinished"};
  return kNames[static_cast<size_t>(ending)];
}

std::string Unchecked::Words() const {
  return cause.empty() ? subject : subject + " (" + cause + ")";
}

Json ToJson(const Unchecked& unchecked) {
  return {{"ending", EndingName(unchecked.ending)},
          {"subject", unchecked.subject},
          {"cause", unchecked.cause}};
}

Unchecked UncheckedFromJson(const Json& json) {
  const bool applies = TextAt(json, "ending") != EndingName(CheckEnding::kDoesNotApply);
  return {applies ? CheckEnding::kUnfinished : CheckEnding::kDoesNotApply, TextAt(json, "subject"),
          TextAt(json, "cause")};
}

CheckEnding CheckResult::ending() const {
  if (verdict == Verdict::kInvalid) return CheckEnding::kFoundAnomaly;
  const bool unfinished =
      std::ranges::count(unchecked, CheckEnding::kUnfinished, &Unchecked::ending) > 0;
  if (verdict != Verdict::kValid || unfinished) return CheckEnding::kUnfinished;
  return applies ? CheckEnding::kProved : CheckEnding::kDoesNotApply;
}

std::string KindOf(const Anomaly& anomaly) {
  return anomaly.kind.empty() ? KindOfName(anomaly.name, anomaly.detail) : anomaly.kind;
}

std::vector<Unchecked> GapsOf(const CheckResult& result) {
  std::vector<Unchecked> gaps = result.unchecked;
  const bool named = std::ranges::count(gaps, CheckEnding::kUnfinished, &Unchecked::ending) > 0;
  if (result.ending() == CheckEnding::kUnfinished && !named) {
    gaps.push_back({CheckEnding::kUnfinished, result.checker, WhatHappened(result.reason)});
  }
  return gaps;
}

Json ToJson(const CheckResult& result, const History& history) {
  Json json = {{"checker", result.checker},
               {"verdict", VerdictName(result.verdict)},
               {"reason", result.reason},
               {"anomaly-count", result.anomaly_count}};
  Json anomalies = Json::array();
  for (const Anomaly& anomaly : result.anomalies) {
    Json operations = Json::array();
    for (const uint32_t index : anomaly.operations) {
      const Operation& op = history.operations()[index];
      operations.push_back({{"index", op.call},
                            {"process", history.ProcessJson(op.process)},
                            {"text", DescribeCited(history, index, anomaly.detail)},
                            {"outcome", OutcomeName(op.outcome)}});
    }
    Json entry = {{"name", anomaly.name},
                  {"explanation", anomaly.explanation},
                  {"operations", std::move(operations)}};
    if (anomaly.key != kNoKey)
      entry["key"] = history.values().ToShortJson(history.keys()[anomaly.key]);
    if (!anomaly.detail.is_null()) entry["detail"] = anomaly.detail;
    entry["kind"] = KindOf(anomaly);
    entry["families"] = NamesOfFamilies(FamiliesOf(anomaly.name, entry["kind"]));
    if (!anomaly.log_line.empty()) entry["log-line"] = anomaly.log_line;
    anomalies.push_back(std::move(entry));
  }
  json["anomalies"] = std::move(anomalies);
  json["data"] = result.data;
  json["ending"] = EndingName(result.ending());
  for (const Unchecked& one : GapsOf(result)) json["unchecked"].push_back(ToJson(one));
  return json;
}

}  // namespace cleave
