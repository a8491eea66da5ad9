// Tests what a run must show to count as a finding or as a control.
#include "harness/commands/cli/gallery/outcome.h"

#include <gmock/gmock.h>

#include <bit>

#include "harness/commands/cli/gallery/run_directory_test.h"
#include "harness/commands/suite/run_files.h"

namespace cleave {
namespace {

NightRun RunThatSaw(const std::vector<std::string>& kinds) {
  NightRun run;
  run.first.judgement = {kinds.empty() ? Verdict::kValid : Verdict::kInvalid};
  for (const std::string& kind : kinds) run.first.anomalies.push_back({kind, kind, ""});
  return run;
}

TEST(GalleryOutcome, AVersionWithoutTheFindingSaysSoAndHolds) {
  NightRun fixed;
  fixed.status = RunStatus::kOtherVersion;
  fixed.sentence = "This is 11.8.";
  GalleryEntry entry;
  entry.broken = {fixed, fixed};
  EXPECT_TRUE(entry.Holds());
  EXPECT_EQ(entry.OtherVersion(), "This is 11.8.");
  entry.broken.push_back(RunThatSaw({"G0"}));
  EXPECT_FALSE(entry.Holds());
  EXPECT_EQ(entry.OtherVersion(), "");
}

TEST(GalleryOutcome, RunsToCompareWithAreCountedAndAreNoControl) {
  Finding finding;
  finding.kind = "write skew";
  finding.no_control = "no setting prevents it";
  NightRun failed = RunThatSaw({"write skew"});
  failed.first.error = "environment";
  EXPECT_EQ(Showing(finding, {RunThatSaw({}), RunThatSaw({"write skew"}), failed}), 1u);

  GalleryEntry entry;
  entry.finding = &finding;
  const Json json = ToJson(std::vector<GalleryEntry>{entry}, "/")[0];
  EXPECT_EQ(json["no-control"], finding.no_control);
  EXPECT_TRUE(json.contains("comparison"));
  EXPECT_FALSE(json.contains("control"));
}

TEST(GalleryOutcome, FourOfFiveAreEnoughForAFindingAndNoControlMayFail) {
  NightRun good, bad;
  good.status = RunStatus::kPassed;
  GalleryEntry entry;
  entry.broken = {good, good, good, good, bad};
  entry.clean = {good, good};
  EXPECT_TRUE(entry.Holds());
  entry.broken.back().first.error = "environment";
  EXPECT_FALSE(entry.Holds());
  entry.broken = {good, good, good, bad, bad};
  EXPECT_FALSE(entry.Holds());
  entry.broken = {good};
  entry.clean = {good, bad};
  EXPECT_FALSE(entry.Holds());
}

TEST(GalleryOutcome, AHuntAllowsMissesUntilLuckExplainsOneCaseInTenThousand) {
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

TEST(GalleryOutcome, AHuntEndsAtItsFirstHitOrAtAnythingThatLuckDoesNotExplain) {
  Finding finding;
  finding.kind = "G0";
  finding.measured = {5, 5};
  NightRun miss = RunThatSaw({}), hit = RunThatSaw({"G0"});
  miss.status = RunStatus::kMissed;
  hit.status = RunStatus::kPassed;
  const GalleryEntry start{&finding, std::vector(13, miss), {}, /*hunted=*/true};
  EXPECT_TRUE(start.HuntGoesOn());
  EXPECT_FALSE(start.Holds());

  NightRun absent = miss, forbidden = RunThatSaw({"G0", "G1a"}), fixed = miss;
  absent.first.error = "environment";
  forbidden.status = RunStatus::kFailed;
  fixed.status = RunStatus::kOtherVersion;
  const std::vector<std::pair<std::vector<NightRun>, bool>> ends = {
      {{miss, miss, hit}, true}, {{fixed}, true},
      {{miss, absent}, false},   {{miss, forbidden}, false},
      {std::vector(14, miss), false}};
  for (const auto& [runs, holds] : ends) {
    const GalleryEntry entry{&finding, runs, {}, /*hunted=*/true};
    EXPECT_FALSE(entry.HuntGoesOn()) << runs.size();
    EXPECT_EQ(entry.Holds(), holds) << runs.size();
  }
  GalleryEntry alarmed{&finding, {miss}, {forbidden}, /*hunted=*/true};
  EXPECT_FALSE(alarmed.HuntGoesOn());
  alarmed.broken = {hit};
  EXPECT_FALSE(alarmed.Holds());
  EXPECT_FALSE((GalleryEntry{&finding, {miss}, {}}.HuntGoesOn()));
}

TEST(GalleryOutcome, AFailedEnvironmentIsNoVerdictOnTheStore) {
  const TemporaryDirectory directory;
  directory.Write("results.json",
                  R"({"verdict": "unknown", "counts": {"ok": 0}, "checkers": [
                      {"checker": "environment", "verdict": "unknown", "reason": "no etcd"}]})");
  NightRun run;
  run.first = ReadAttempt(directory.path());
  EXPECT_TRUE(DidNotRun(run));
  EXPECT_EQ(run.first.reason, "no etcd");
}

TEST(GalleryOutcome, ARunIsReadFromItsDirectory) {
  const TemporaryDirectory directory;
  WriteStaleRead(directory);
  NightRun run;
  run.first = ReadAttempt(directory.path());
  EXPECT_FALSE(DidNotRun(run));
  EXPECT_EQ(run.first.judgement.verdict, Verdict::kInvalid);
  EXPECT_EQ(run.first.ok, 3u);
  EXPECT_EQ(run.first.store_version, "3.4");
  Finding finding;
  finding.kind = "G0";
  EXPECT_EQ(KindsInWords(finding, run), "G0, stale read");
}

}  // namespace
}  // namespace cleave
