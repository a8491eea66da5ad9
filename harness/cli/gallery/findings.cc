// Reads the findings from the suite files beside their targets.
#include <set>

#include "harness/base/json_reader.h"
#include "harness/cli/gallery/finding.h"
#include "reports/facts.h"

namespace cleave {
namespace {

std::string ArgumentsAfterTarget(const SuiteTest& test) {
  return CommandLine({test.written.begin() + 1, test.written.end()});
}

Finding FindingOf(const SuiteTest& test, const SuiteTest* control) {
  if (control == nullptr || control->control_of != test.name ||
      test.expectation.expect.size() != 1 || test.written.empty() || control->written.empty()) {
    throw UsageError(R"(a finding needs one anomaly in "expect", and "control" or "compare")");
  }
  const JsonReader in(test.about, "about");
  in.RequireKeys({"title", "why", "source", "link", "no_control"}, {"title", "why", "source"});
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
          .test = test,
          .control = *control};
}

}  // namespace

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
