// Compiles and runs the example section of reports/README.md, and checks that the README shows
// exactly this code.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

// example begins
#include "reports/html.h"
#include "reports/sections.h"

namespace cleave {

/// The keys with the most operations: one row per key, the busiest first.
std::string RenderBusiestKeys(const ReportInput& input) {
  const History& history = input.history;
  if (history.keys().empty()) return "";  // the report leaves out an empty section
  std::vector<uint64_t> counts(history.keys().size());
  for (const Operation& op : history.operations()) {
    if (op.key != kNoKey) ++counts[op.key];
  }
  std::vector<KeyId> keys(counts.size());
  for (KeyId key = 0; key < keys.size(); ++key) keys[key] = key;
  std::stable_sort(keys.begin(), keys.end(),
                   [&](KeyId a, KeyId b) { return counts[a] > counts[b]; });
  std::vector<Row> rows;
  for (size_t i = 0; i < keys.size() && i < 10; ++i) {
    const std::string name = history.values().ToText(history.keys()[keys[i]]);
    rows.push_back(
        {Escape(name), Grouped(counts[keys[i]])});  // cells are HTML: escape text from outside
  }
  return Table({"Key", "Operations"}, rows, "The busiest keys");
}

}  // namespace cleave
// example ends

#include "harness/base/readme_text_test.h"
#include "reports/testing/sample_run.h"

namespace cleave {
namespace {

TEST(ExampleSection, RendersATable) {
  const SampleRun run = MakeSampleRun({.operations = 300});
  const std::string html = RenderBusiestKeys(
      {"", run.history, run.test, run.schedule, JudgementFromJson(run.results, run.history)});
  EXPECT_THAT(html, ::testing::HasSubstr(">&quot;k15&quot;</td>"));
}

TEST(ExampleSection, IsWhatTheReadmeShows) {
  const std::string source = TextBeside(__FILE__, "example_section_test.cc");
  ExpectReadmeShows(__FILE__, Between(source, "// example begins\n", "// example ends"));
}

}  // namespace
}  // namespace cleave
