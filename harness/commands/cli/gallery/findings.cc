// Reads the findings from the suite files beside their targets.
#include <set>

#include "harness/base/json_reader.h"
#include "harness/commands/cli/gallery/finding.h"
#include "harness/commands/suite/results/finding_odds.h"
#include "reports/facts.h"

namespace cleave {
namespace {

std::string ArgumentsAfterTarget(const SuiteTest& test) {
  return CommandLine({test.written.begin() + 1, test.written.end()});
}

MeasuredRate RateInAbout(const Json& about) {
  if (!about.contains("measured")) return {};
  const Json& counts = about.at("measured");
  const auto shown = WholeNumber(At(counts, "shown")), runs = WholeNumber(At(counts, "runs"));
  if (!shown || !runs || *shown > *runs || *runs > 1000)
    throw UsageError(R"("measured" must be like {"shown": 4, "runs": 5}, with at most 1000 runs)");
  return {*shown, *runs};
}

Finding FindingOf(const SuiteTest& test, const SuiteTest* control) {
  if (control == nullptr || control->control_of != test.name ||
      test.expectation.expect.size() != 1 || test.written.empty() || control->written.empty()) {
    throw UsageError(R"(a finding needs one anomaly in "expect", and "control" or "compare")");
  }
  const JsonReader in(test.about, "about");
  in.RequireKeys({"title", "why", "source", "link", "no_control", "measured"},
                 {"title", "why", "source"});
  const auto about = [&in](const char* key) { return Join(in.Texts(key), " "); };
  return {.name = test.name,
          .title = about("title"),
          .kind = test.expectation.expect[0],
          .target = test.written[0],
          .breaks = ArgumentsAfterTarget(test),
          .holds = ArgumentsAfterTarget(*control),
          .why = about("why"),
          .source = about("source"),
          .link = about("link"),
          .no_control = about("no_control"),
          .measured = RateInAbout(test.about),
          .test = test,
          .control = *control};
}

}  // namespace

std::string MeasuredRate::Words() const {
  return "shown in " + std::to_string(shown) + " of " + std::to_string(runs) + " runs";
}

size_t MeasuredRate::MostMisses() const {
  constexpr double kMostLuck = 1e-4;
  size_t misses = 1;
  while (shown > 0 && ChanceOfSplit(shown, runs, misses) > kMostLuck) ++misses;
  return misses;
}

std::vector<Finding> ReadFindings(const std::filesystem::path& targets) {
  std::set<std::filesystem::path> files;
  for (const std::filesystem::path& parent : {targets, targets / "migration"}) {
    std::error_code absent;
    for (const auto& folder : std::filesystem::directory_iterator(parent, absent)) {
      if (exists(folder.path() / "gallery.json", absent))
        files.insert(folder.path() / "gallery.json");
    }
  }
  if (files.empty())
    throw std::runtime_error("the gallery's files are missing in " + targets.string());
  std::vector<Finding> findings;
  for (const std::filesystem::path& file : files) {
    const std::vector<SuiteTest> tests = ReadSuite(file).tests;
    for (size_t i = 0; i < tests.size(); i += 2) {
      try {
        findings.push_back(FindingOf(tests[i], i + 1 < tests.size() ? &tests[i + 1] : nullptr));
      } catch (const UsageError& error) {
        throw UsageError(file.string() + ": " + tests[i].name + ": " + error.what());
      }
    }
  }
  return findings;
}

}  // namespace cleave
