// See outcome.h.
#include "harness/commands/shrink/outcome.h"

#include <cmath>

#include "harness/base/environment.h"
#include "harness/base/format.h"
#include "harness/base/write_file.h"
#include "harness/commands/shrink/size.h"
#include "harness/commands/shrink/storm_candidates.h"
#include "harness/commands/shrink/strike_candidates.h"
#include "harness/commands/shrink/terminal_lines.h"
#include "harness/commands/shrink/test_words.h"
#include "harness/commands/suite/results/digest.h"
#include "reports/facts.h"
#include "reports/html.h"

namespace cleave {
namespace {

Json SizeJson(const Scenario& scenario) {
  return {{"faults", FaultCount(scenario)},
          {"repeat", scenario.schedule.repeat},
          {"nodes", scenario.schedule.nodes},
          {"clients", scenario.clients},
          {"seconds", static_cast<double>(scenario.time) / 1e9},
          {"words", SizeInWords(scenario)}};
}

/// Whether the result has failed again after the run by which it was chosen.
bool IsConfirmed(const ShrinkOutcome& outcome) {
  if (outcome.trail.steps.empty()) return false;
  return outcome.fresh.runs > 0 ? outcome.fresh.failed > 0
                                : !outcome.hurried && outcome.trail.steps.back().tally.failed > 1;
}

/// A run may end a little earlier or later by chance.
bool IsSmaller(const Scenario& result, const Scenario& original) {
  return FaultCount(result) < FaultCount(original) ||
         StalledLines(result).size() < StalledLines(original).size() ||
         CountOfStrikes(result) < CountOfStrikes(original) ||
         (HasStorm(original) && !HasStorm(result)) ||
         result.schedule.nodes < original.schedule.nodes || result.clients < original.clients ||
         result.least_load || result.ops < original.ops || result.time < original.time * 9 / 10;
}

std::string TimeToFailInWords(const FailureTally& result, double original) {
  if (result.failed == 0 || original <= 0) return "";
  const auto words = [](double seconds) {
    return Duration(std::llround(seconds * 10) * kSecond / 10);
  };
  const std::string own = Format(" It fails after {} on average", words(result.TimeToFail()));
  return result.TimeToFail() < 0.9 * original
             ? Format("{}, and the original after {}.", own, words(original))
             : Format("{}, which is no sooner than the original ({}).", own, words(original));
}

std::string ShrinkSummary(const ShrinkOutcome& outcome) {
  const std::string anomaly = Format("\"{}\"", outcome.original.result.anomalies[0].name);
  const std::string cut = outcome.interrupted           ? " Shrinking was interrupted."
                          : outcome.trail.out_of_budget ? " A larger --budget may get further."
                                                        : "";
  if (outcome.trail.unchanged) {
    const std::string size = SizeInWords(outcome.original.as_run);
    if (outcome.runs == 0) return Format("The run is already small: {}.", size);
    return Format("Not shrunk: {} came back only in tests that are larger than the run ({}).{}",
                  anomaly, size, cut);
  }
  if (outcome.runs == 0) return Format("There was no time for a whole run.{}", cut);
  if (outcome.trail.steps.empty()) {
    return Format("{} did not come back in {}. The original verdict stands.{}", anomaly,
                  CountOf(outcome.runs, "run"), cut);
  }
  const ShrinkStep& last = outcome.trail.steps.back();
  const bool fresh = outcome.fresh.runs > 0;
  const FailureTally& tally = fresh ? outcome.fresh : last.tally;
  if (!IsConfirmed(outcome)) {
    return Format("Not shrunk: {} came back with {}, but {}. The original verdict stands.{}",
                  anomaly, SizeInWords(last.scenario),
                  fresh             ? Format("then in none of {}", CountOf(tally.runs, "fresh run"))
                  : outcome.hurried ? "only in runs that did not wait long for the replicas"
                                    : "only once",
                  cut);
  }
  const std::string result = IsSmaller(last.scenario, outcome.original.as_run)
                                 ? Format("Shrunk {} to ", anomaly)
                                 : Format("Nothing could be removed. {} came back with ", anomaly);
  return Format("{}{}: failed {} of {}{}{}{}", result, SizeInWords(last.scenario), tally.failed,
                CountOf(tally.runs, fresh ? "fresh run" : "run"),
                fresh ? "." : " of the search, without fresh runs.",
                TimeToFailInWords(tally, outcome.trail.original_time_to_fail), cut);
}

std::string ShownWords(const ShrinkOutcome& outcome, const TestRequest& fixed,
                       const std::string& schedule_file) {
  std::vector<std::string> words =
      RequestOfScenario(fixed, outcome.trail.steps.back().scenario, schedule_file).Words();
  for (std::string& word : words) word = outcome.redact(word);
  return CommandLine(words);
}

/// It has enough seeds that about one night in a hundred misses the failure.
Json SuiteRowOf(const ShrinkOutcome& outcome) {
  const ShrinkStep& last = outcome.trail.steps.back();
  const std::string& anomaly = outcome.original.result.anomalies[0].name;
  const double rate =
      std::clamp((outcome.fresh.runs > 0 ? outcome.fresh : last.tally).rate(), 0.1, 0.8);
  const auto seeds = static_cast<int>(std::ceil(std::log(0.01) / std::log(1 - rate)));
  Json names = NamesOfFailure(anomaly);
  for (const std::string& name : outcome.names) {
    if (std::count(names.begin(), names.end(), name) == 0) names.push_back(name);
  }
  const TestRequest portable =
      WithRelativePaths(outcome.original.request, std::filesystem::current_path());
  return {{"name", anomaly},
          {"args", ShownWords(outcome, portable, "schedule.json")},
          {"expect", names.size() > 1 ? names : names[0]},
          {"seeds", last.scenario.seed ? Json::array({*last.scenario.seed}) : Json(seeds)}};
}

}  // namespace

Json ShrinkJson(const ShrinkOutcome& outcome) {
  const std::vector<ShrinkStep>& steps = outcome.trail.steps;
  Json json = {{"version", 1},
               {"status", outcome.interrupted           ? "interrupted"
                          : outcome.trail.out_of_budget ? "out-of-budget"
                          : outcome.trail.unchanged     ? "unchanged"
                          : steps.empty()               ? "not-reproduced"
                          : !IsConfirmed(outcome)       ? "unconfirmed"
                                                        : "shrunk"},
               {"confirmed", IsConfirmed(outcome)},
               {"summary", ShrinkSummary(outcome)},
               {"original", outcome.original.directory.string()},
               {"anomalies", Json::array({outcome.original.result.anomalies[0].name})},
               {"runs", outcome.runs},
               {"others", outcome.others},
               {"before", SizeJson(outcome.original.as_run)}};
  if (steps.empty()) return json;
  const Scenario& result = steps.back().scenario;
  json["after"] = SizeJson(result);
  if (const size_t faults = FaultsOfRun(outcome.original, result);
      faults != FaultCount(outcome.original.as_run)) {
    json["before"]["faults"] = faults;
    json["before"]["storm-rounds"] = outcome.original.rounds.size();
  }
  json["fresh"] = {{"failed", outcome.fresh.failed}, {"runs", outcome.fresh.runs}};
  json["before"]["seconds-to-fail"] = outcome.trail.original_time_to_fail;
  if (outcome.fresh.failed > 0) json["after"]["seconds-to-fail"] = outcome.fresh.TimeToFail();
  json["steps"] = StepsInWords(result, outcome.original.shape);
  json["command"] =
      Format("{} test {}{}", CleaveAsCalled(),
             ShownWords(outcome, outcome.original.request, outcome.directory / "schedule.json"),
             result.seed ? Format(" --seed {}", *result.seed) : "");
  json["row"] = SuiteRowOf(outcome);
  json["report"] = "report.html";
  for (const ShrinkStep& step : steps) {
    json["trail"].push_back({{"change", step.scenario.change},
                             {"result", SizeInWords(step.scenario)},
                             {"failed", step.tally.failed},
                             {"runs", step.tally.runs}});
  }
  return json;
}

void WriteShrinkFiles(Json result, const std::filesystem::path& directory) {
  result["version"] = 1;
  ReplaceFile(directory / "shrink.json", DumpJson(result, 2) + "\n");
  if (!result.contains("row")) return;
  ReplaceFile(directory / "suite.json",
              "{\"version\": 1, \"tests\": [\n  " + DumpJson(result["row"]) + "\n]}\n");
  ReplaceFile(directory / "report.html", ShrinkPage(result, directory));
}

void CopyOriginal(const Original& original, const std::filesystem::path& directory) {
  namespace fs = std::filesystem;
  for (fs::recursive_directory_iterator entry(original.directory), end; entry != end; ++entry) {
    const fs::path name = entry->path().lexically_relative(original.directory);
    if (name == "saved" ||
        (*name.begin() == "nodes" && (name.filename() == "data" || name.filename() == "cores"))) {
      entry.disable_recursion_pending();
    } else if (entry->is_regular_file() && !entry->is_symlink()) {
      fs::create_directories((directory / "run" / name).parent_path());
      fs::copy_file(*entry, directory / "run" / name);
    }
  }
}

std::string ShrinkText(const Json& result, const std::filesystem::path& directory) {
  constexpr size_t kMostSteps = 30;
  std::ostringstream out;
  out << TextAt(result, "summary") << "\n";
  const Json& steps = ListAt(result, "steps");
  for (size_t i = 0; i < steps.size() && i <= kMostSteps; ++i) {
    out << "    " << (i < kMostSteps ? steps[i].get<std::string>() : "…") << "\n";
  }
  for (const auto& [name, run] : result["others"].items()) {
    out << "  also seen: " << name << " in " << (directory / run.get<std::string>()).string()
        << "\n";
  }
  if (result.contains("after")) {
    out << kCommandLabel << TextAt(result, "command")
        << "\n  row for a suite: " << (directory / "suite.json").string()
        << "\n  report: " << (directory / "report.html").string() << "\n";
  }
  return Printable(out.str());
}

}  // namespace cleave
