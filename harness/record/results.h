// The result of judging a history or a run, and the one reader of results.json.
#pragma once

#include <filesystem>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "harness/base/json_at.h"
#include "harness/history/history.h"
#include "harness/history/result_parts.h"
#include "harness/history/verdict.h"
#include "harness/record/omissions.h"
#include "harness/record/run_effort.h"
#include "harness/record/summary_record.h"
#include "harness/record/test_record.h"

namespace cleave {

/// The results of all checks, and the worst of their verdicts.
struct Judgement {
  Verdict verdict = Verdict::kValid;
  std::vector<CheckResult> results = {};
  std::string promise = {};  // the consistency level that the store promises; "" if nobody said any
  std::string proven = {};   // what a valid verdict shows, if that is less than the promise
  Json health = nullptr;     // of a run: see checkers/health/health.h
  std::optional<RunEffort> effort = {};
  std::optional<RunSummary> summary = {};  // of a run: the controller adds it
  std::optional<Omissions> left_out = {};  // of a run
  bool judged = true;

  /// For a run whose results are missing or damaged. Its verdict is unknown, so it never passes.
  static Judgement None() { return {.verdict = Verdict::kUnknown, .judged = false}; }

  /// The name of the verdict, or `otherwise` for None.
  const char* Word(const char* otherwise = "") const {
    return judged ? VerdictName(verdict) : otherwise;
  }
  /// nullptr if there is no such check.
  const CheckResult* Find(std::string_view check) const;
  /// Null if there is no such check.
  const Json& DataOf(std::string_view check) const;
  /// The check that has judged the data by the promise; nullptr if there are no checks.
  const CheckResult* JudgeOfData() const;
  /// The doubts of all checks, and with `untested` also their warnings.
  std::vector<std::string> Warnings(bool untested) const;
  std::vector<std::string> HealthWarnings() const;
};

/// The anomalies of all checks in their order, each behind its check. They point into `judgement`.
std::vector<std::pair<const CheckResult*, const Anomaly*>> AnomaliesOf(const Judgement& judgement);
void AnomaliesOf(Judgement&&) = delete;

inline const Json& FailoverData(const Judgement& judgement) {
  return judgement.DataOf("failovers");
}

/// From the data of a check: what it could not test, and why it doubts that the history is true.
std::string WarningOfCheck(const Json& data);
std::vector<std::string> DoubtsOfCheck(const Json& data);

/// What became of the write, after a space; "" if the anomaly with this detail has no story.
inline std::string HeadlineOfStory(const Json& detail) {
  const std::string headline = TextAt(At(detail, "story"), "headline");
  return headline.empty() ? "" : " " + headline;
}

/// The inverse of VerdictName.
std::optional<Verdict> VerdictNamed(std::string_view name);

/// Reads the content of results.json. It may come from an older release or be damaged, so whatever
/// is missing or has another type is empty. Each anomaly gets its kind, and those of its operations
/// that `history` has, but not its key.
Judgement JudgementFromJson(const Json& results, const History& history = History());

/// The results.json of a run's directory; no object if it is missing or damaged.
Json TryReadResults(const std::filesystem::path& run);

/// Where the check during the run found a violation; kNever if it found none.
Position EventOfViolation(const TestRecord& test);

}  // namespace cleave
