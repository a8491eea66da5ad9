// Helpers for tests that judge a history written in one line of notation.
#pragma once

#include <string>
#include <string_view>

#include "checkers/checker.h"
#include "harness/base/check.h"
#include "harness/history/anomalies.h"
#include "harness/history/notation.h"

namespace cleave {

/// The result of the checker with that name. An exception becomes a verdict of unknown.
inline CheckResult ResultOf(std::string_view checker, std::string_view notation,
                            const CheckOptions& options = {}) {
  const CheckerInfo* info = FindChecker(checker);
  CHECK(info != nullptr) << "no checker " << checker;
  CheckResult result = RunChecker(*info, ParseNotation(notation), options);
  for (const Anomaly& anomaly : result.anomalies) {
    CHECK(!AnomalyNamed(anomaly.name).name.empty()) << anomaly.name << " has no row";
  }
  return result;
}

/// The name of the first anomaly, or the verdict if there is none.
inline std::string VerdictOf(std::string_view checker, std::string_view notation,
                             const CheckOptions& options = {}) {
  const CheckResult result = ResultOf(checker, notation, options);
  return result.anomalies.empty() ? VerdictName(result.verdict) : result.anomalies[0].name;
}

}  // namespace cleave
