// The one reader of results.json. A file may come from an older release or be damaged, so whatever
// is missing or has another type is empty here.
#pragma once

#include <filesystem>
#include <string>
#include <string_view>
#include <vector>

#include "harness/base/json_at.h"
#include "harness/history/verdict.h"
#include "harness/record/test_record.h"

namespace cleave {

/// See Anomaly.
struct CitedAnomaly {
  std::string checker;
  const Json* anomaly;  // as it is stored, with the operations that it cites
  std::string name = {}, kind = {}, explanation = {}, log_line = {};

  const Json& detail() const { return At(*anomaly, "detail"); }
};

/// See CheckResult.
struct StoredCheck {
  std::string name, verdict, reason;
  const Json& data;
  bool skipped = false;  // it does not apply
  uint64_t anomaly_count = 0;
  std::vector<CitedAnomaly> anomalies = {};
  std::vector<Unchecked> unchecked = {};
};

/// From the data of a check: what it could not test, and why it doubts that the history is true.
std::string WarningOfCheck(const Json& data);
std::vector<std::string> DoubtsOfCheck(const Json& data);

/// It refers to the JSON, which must outlive it.
struct StoredResults {
  explicit StoredResults(const Json& results);
  explicit StoredResults(Json&&) = delete;

  /// nullptr if the run has no such check.
  const StoredCheck* Find(std::string_view name) const;
  /// The check that has judged the data by the promise; nullptr if there are no checks.
  const StoredCheck* JudgeOfData() const;
  /// The doubts of all checks, and with `untested` also their warnings.
  std::vector<std::string> Warnings(bool untested) const;

  std::string verdict, promise, checked;
  std::vector<StoredCheck> checks;
  std::vector<Unchecked> unchecked;  // of all checks
  std::vector<std::string> health_warnings;
};

/// The results.json of a run's directory; no object if it is missing or damaged.
Json TryReadResults(const std::filesystem::path& run);

/// The anomalies of all checks, in their order.
std::vector<CitedAnomaly> AnomaliesOf(const Json& results);
/// The data of this check; null if there is none.
const Json& DataOf(const Json& results, std::string_view name);
inline const Json& FailoverData(const Json& results) { return DataOf(results, "failovers"); }
/// See Anomaly::kind.
std::string KindOf(const Json& anomaly);

/// Where the check during the run found a violation; kNever if it found none.
Position EventOfViolation(const TestRecord& test);

}  // namespace cleave
