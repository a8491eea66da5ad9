// See results.h.
#include "harness/record/results.h"

#include <algorithm>
#include <fstream>
#include <sstream>

#include "harness/history/checks.h"
#include "harness/record/older_runs.h"

namespace cleave {
namespace {

std::vector<Unchecked> UncheckedAt(const Json& json) {
  std::vector<Unchecked> all;
  for (const Json& one : ListAt(json, "unchecked")) all.push_back(UncheckedFromJson(one));
  return all;
}

std::vector<std::string> TextsAt(const Json& json, std::string_view list) {
  std::vector<std::string> texts;
  for (const Json& one : ListAt(json, list)) texts.push_back(TextAt(one, "text"));
  return texts;
}

StoredCheck ReadStoredCheck(const Json& json) {
  StoredCheck check = {TextAt(json, "checker"), TextAt(json, "verdict"), TextAt(json, "reason"),
                       At(json, "data")};
  check.skipped = TextAt(json, "ending") == EndingName(CheckEnding::kDoesNotApply);
  check.reason += RestOfOlderReason(json);
  check.anomaly_count = CountAt(json, "anomaly-count");
  check.unchecked = UncheckedAt(json);
  const Json& anomalies = ListAt(json, "anomalies");
  // Releases that wrote no "ending" have the store's own words only inside the explanation.
  const Json older = json.contains("ending") ? Json() : CompleteOlderResult(json);
  const Json& completed = older.is_null() ? anomalies : ListAt(older, "anomalies");
  for (size_t i = 0; i < anomalies.size(); ++i) {
    const Json& one = completed[i];
    check.anomalies.push_back({check.name, &anomalies[i], TextAt(one, "name"), KindOf(one),
                               TextAt(one, "explanation"), TextAt(one, "log-line")});
  }
  return check;
}

}  // namespace

std::string WarningOfCheck(const Json& data) { return TextAt(data, "warning"); }

std::vector<std::string> DoubtsOfCheck(const Json& data) { return TextsAt(data, "lint"); }

StoredResults::StoredResults(const Json& results)
    : verdict(TextAt(results, "verdict")),
      promise(TextAt(results, "promise")),
      checked(TextAt(results, "checked")),
      unchecked(UncheckedAt(results)),
      health_warnings(TextsAt(At(results, "health"), "warnings")) {
  for (const Json& check : ListAt(results, "checkers")) checks.push_back(ReadStoredCheck(check));
}

const StoredCheck* StoredResults::Find(std::string_view name) const {
  const auto found = std::ranges::find(checks, name, &StoredCheck::name);
  return found == checks.end() ? nullptr : &*found;
}

const StoredCheck* StoredResults::JudgeOfData() const {
  const auto judge = std::ranges::find_if(checks, [](const StoredCheck& check) {
    return !CheckNamed(check.name).Has(CheckInfo::kLeads);
  });
  return judge == checks.end() ? nullptr : &*judge;
}

std::vector<std::string> StoredResults::Warnings(bool untested) const {
  std::vector<std::string> warnings;
  for (const StoredCheck& check : checks) {
    if (untested) warnings.push_back(WarningOfCheck(check.data));
    std::ranges::copy(DoubtsOfCheck(check.data), std::back_inserter(warnings));
  }
  std::erase(warnings, "");
  return warnings;
}

Json TryReadResults(const std::filesystem::path& run) {
  std::ostringstream text;
  text << std::ifstream(run / "results.json").rdbuf();
  return TryParseJson(text.str());
}

std::vector<CitedAnomaly> AnomaliesOf(const Json& results) {
  std::vector<CitedAnomaly> all;
  for (StoredCheck& check : StoredResults(results).checks) {
    std::ranges::move(check.anomalies, std::back_inserter(all));
  }
  return all;
}

const Json& DataOf(const Json& results, std::string_view name) {
  static const Json kNone;
  const StoredResults stored(results);
  const StoredCheck* check = stored.Find(name);
  return check == nullptr ? kNone : check->data;
}

std::string KindOf(const Json& anomaly) {
  return anomaly.contains("kind") ? TextAt(anomaly, "kind") : KindOfOlderAnomaly(anomaly);
}

Position EventOfViolation(const TestRecord& test) {
  return test.early.event < 0 ? kNever : static_cast<Position>(test.early.event);
}

}  // namespace cleave
