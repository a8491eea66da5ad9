// See older_nights.h.
#include "harness/commands/suite/results/older_nights.h"

#include <algorithm>
#include <stdexcept>

#include "harness/base/format.h"
#include "harness/base/json_at.h"
#include "harness/commands/suite/results/night.h"
#include "harness/record/crash_words.h"

namespace cleave {
namespace {

void AddMissingKeys(const Json& defaults, Json* json) {
  for (const auto& [key, value] : defaults.items()) {
    if (!json->contains(key)) json->emplace(key, Json(value));
  }
}

/// An old finding recorded only its faults, so the rest of its needs comes from the arguments.
void UpgradeFindingWithoutNeeds(const std::string& arguments, Json* finding) {
  // Such a finding is a canary that missed its anomaly. Its good runs end early.
  const bool missed = TextAt(*finding, "name").starts_with("no ");
  RunReach needs = missed ? RunReach() : ReachOfRun({}, arguments);
  for (const Json& fault : finding->at("faults"))
    needs.conditions.insert({RunCondition::kFault, fault.get<std::string>()});
  const size_t clean = CountAt(*finding, "runs_before");
  AddMissingKeys({{"needs", ToJson(needs)},
                  {"dismissed", false},
                  {"dismissals", Json::array()},
                  {"nights", 1},
                  {"runs_older", clean},
                  {"runs_just_before", clean},
                  {"passed_over", 0},
                  {"older_passed_over", 0},
                  {"most_in_run", 0}},
                 finding);
}

void UpgradePast(Json* past) {
  // These runs did not record what they reached, so they count as unknown.
  const size_t all = CountAt(At(*past, "passed"), "decided");
  const size_t of_build = std::min<size_t>(all, CountAt(At(*past, "same_build"), "decided"));
  past->emplace("all_runs", Json{{"runs", all}, {"unknown", all}});
  past->emplace("runs_of_build", Json{{"runs", of_build}, {"unknown", of_build}});
  if (!past->contains("findings")) {
    const Json since = At(*past, "unfixed");
    past->update(
        {{"failed_since", since}, {"faults", Json::array()}, {"findings", Json::object()}});
  }
  const std::string arguments = TextAt(*past, "args");
  for (Json& finding : past->at("findings")) {
    if (!finding.contains("needs")) UpgradeFindingWithoutNeeds(arguments, &finding);
    finding.emplace("last_shown", "");
  }
}

/// Older anomalies have a "former-name". Two of those names imply a fact that is now a member.
void UpgradeFormerNames(Json* anomaly) {
  if (!At(*anomaly, "needs").is_object()) return;
  if (TextAt(anomaly->at("needs"), "former-name") == "lost") anomaly->emplace("check", "read-back");
  Json& needs = anomaly->at("needs");
  const std::string sign = TextAt(At(needs, "former"), "log-line");
  if (!sign.empty()) needs[kSignOfCrash] = sign;
  for (const char* key : {"former", "former-name", "with-entry-point"}) needs.erase(key);
}

void UpgradeAttempt(Json* attempt) {
  static const Json kOfAttempt = ParseJson(R"({"ok": 0, "promise": "", "other_verdict": "",
      "other_reason": "", "interrupted": false, "never_started": false, "build_failed": false,
      "refused_requests": "", "shown_requests": "", "warnings": [], "unchecked": [],
      "missing": ""})");
  static const Json kOfAnomaly = ParseJson(
      R"({"log_line": "", "ticket": "", "needs": null, "check": "", "count": 0, "number": 0})");
  AddMissingKeys(kOfAttempt, attempt);
  for (Json& anomaly : attempt->at("anomalies")) {
    UpgradeFormerNames(&anomaly);
    AddMissingKeys(kOfAnomaly, &anomaly);
    anomaly.emplace("needed-features", NeededFeaturesAt(anomaly, TextAt(anomaly, "kind")));
  }
}

}  // namespace

Json UpgradeNight(Json night) {
  if (night.at("version") == kNightVersion) return night;
  if (night.at("version") != 1) {
    throw std::runtime_error(
        Format("its version {} needs a newer Cleave", DumpJson(night.at("version"))));
  }
  for (Json& test : night.at("tests")) {
    if (test.contains("past")) UpgradePast(&test.at("past"));
  }
  for (Json& past : night["past_of_other_tests"]) UpgradePast(&past);
  night["version"] = kNightVersion;
  return night;
}

Json UpgradeNightRun(Json run) {
  UpgradeAttempt(&run);
  if (run.contains("alone")) UpgradeAttempt(&run.at("alone"));
  return run;
}

}  // namespace cleave
