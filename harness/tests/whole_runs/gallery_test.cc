// Every row of the gallery consists of two command lines that the program accepts.
#include <gtest/gtest.h>

#include <bit>
#include <set>

#include "harness/commands/cli/suites/gallery_entries.h"
#include "harness/commands/cli/suites/suite_rows.h"
#include "harness/tests/program_test.h"
#include "reports/facts.h"
#include "targets/registry.h"

namespace cleave {
namespace {

constexpr int64_t kLongest = 120'000'000'000;

Plan PlanOfTest(const SuiteTest& test) {
  Suite suite{"gallery", {test}};
  CheckSuiteRows(&suite);
  return PlanOfRequest(suite.tests[0].request);
}

TEST(Gallery, TheCommandsOfEveryFindingAndControlAreAccepted) {
  std::set<std::string> names;
  for (const GalleryEntry& finding : ReadGallery()) {
    EXPECT_TRUE(names.insert(finding.name).second) << finding.name;
    EXPECT_NE(finding.test.written, finding.control.written) << finding.name;
    EXPECT_FALSE(finding.why.empty() || finding.source.empty()) << finding.name;
    EXPECT_GE(finding.measured.runs, 5u) << finding.name;
    for (const SuiteTest* test : {&finding.test, &finding.control}) {
      const Plan plan = PlanOfTest(*test);
      EXPECT_GT(plan.options.time_limit, 0) << finding.name;
      EXPECT_LE(plan.options.time_limit, kLongest) << finding.name;
    }
  }
}

TEST(Gallery, EverySeededBugHasARowThatTheProgramAccepts) {
  std::set<std::string> bugs, rows;
  for (const TargetInfo& target : Targets()) {
    if (target.bugs.empty()) continue;
    for (const auto& bug : target.bugs) bugs.insert(bug.name);
    for (const SuiteTest& test : ReadSuite(TargetsFolder() / target.name / "bugs.json").tests) {
      const std::string bug = PlanOfTest(test).options.bug;
      EXPECT_EQ(bug.empty(), test.expectation.expect.empty()) << test.name;
      if (!bug.empty()) rows.insert(bug);
    }
  }
  EXPECT_EQ(rows, bugs);
}

TEST(Gallery, FindingsKnowTheirVersions) {
  const std::vector<GalleryEntry> entries = ReadGallery();
  const auto affected = [&entries](const char* name, const char* version) {
    const auto entry = std::ranges::find(entries, name, &GalleryEntry::name);
    return IsAffected(entries.at(entry - entries.begin()).test.expectation.versions, version);
  };
  for (const char* name : {"mariadb-lost-update", "galera-lost-update"}) {
    EXPECT_TRUE(affected(name, "10.11.19-MariaDB-0+deb12u1"));
    EXPECT_FALSE(affected(name, "11.8.3-MariaDB-0+deb13u1"));
  }
  EXPECT_TRUE(affected("etcd-stale-linearizable-read", "3.5.16"));
  EXPECT_FALSE(affected("etcd-stale-linearizable-read", "3.4.42"));
  EXPECT_TRUE(affected("mariadb-forgets-prepared", "postgres 15.20 → mariadb 10.11.19"));
}

TEST(Gallery, AHuntAllowsMissesUntilLuckExplainsOneCaseInTenThousand) {
  EXPECT_EQ((MeasuredRate{5, 5}.MostMisses()), 14u);
  EXPECT_EQ((MeasuredRate{4, 5}.MostMisses()), 30u);
  EXPECT_EQ((MeasuredRate{0, 14}.MostMisses()), 1u);
  EXPECT_EQ(MeasuredRate().MostMisses(), 1u);
  // Counts the orders of hits and misses in which all hits come before the hunt.
  const auto luck = [](MeasuredRate rate, size_t misses) {
    double all = 0, before = 0;
    for (unsigned hits = 0; hits < 1u << (rate.runs + misses); ++hits) {
      if (static_cast<size_t>(std::popcount(hits)) != rate.shown) continue;
      ++all;
      before += hits >> rate.runs == 0;
    }
    return before / all;
  };
  for (const MeasuredRate rate : {MeasuredRate{5, 5}, {6, 6}, {9, 10}, {10, 10}}) {
    EXPECT_LE(luck(rate, rate.MostMisses()), 1e-4) << rate.Words();
    EXPECT_GT(luck(rate, rate.MostMisses() - 1), 1e-4) << rate.Words();
  }
}

TEST(Gallery, IsListedWithItsCommands) {
  const ProgramResult result = RunCleave("gallery");
  EXPECT_EQ(result.exit_code, 0);
  for (const GalleryEntry& finding : ReadGallery()) {
    EXPECT_NE(result.output.find("cleave test " + CommandLine(finding.test.written) + "\n"),
              std::string::npos)
        << finding.name;
  }
}

TEST(Gallery, AnUnknownFindingOrOptionIsRefusedWithTheNearestWord) {
  ProgramResult result = RunCleave("gallery run etcd-stale-raeds");
  EXPECT_EQ(result.exit_code, 254);
  EXPECT_NE(result.output.find("did you mean 'etcd-stale-reads'?"), std::string::npos)
      << result.output;
  result = RunCleave("gallery run all --sedes 5");
  EXPECT_EQ(result.exit_code, 254);
  EXPECT_NE(result.output.find("did you mean '--seeds'?"), std::string::npos) << result.output;
  EXPECT_NE(result.output.find("see: cleave gallery run --help"), std::string::npos)
      << result.output;
}

}  // namespace
}  // namespace cleave
