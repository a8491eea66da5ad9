// Tests what a run must show to count as a finding or as a control.
#include "harness/cli/gallery/outcome.h"

#include <gmock/gmock.h>

#include "harness/cli/gallery/run_directory_test.h"

namespace cleave {
namespace {

Json AnomalyNamed(const std::string& name, const std::string& explanation = "") {
  return {{"name", name}, {"explanation", explanation}};
}

TEST(GalleryOutcome, AnomaliesAreCalledByTheWordsOfTheField) {
  EXPECT_EQ(KindOf(AnomalyNamed("stale-read")), "stale read");
  EXPECT_EQ(KindOf(AnomalyNamed("stale")), "stale read");
  EXPECT_EQ(KindOf({{"name", "stale"}, {"detail", {{"row", "order 5"}}}}), "stale row");
  EXPECT_EQ(KindOf(AnomalyNamed("lost")), "lost write");
  EXPECT_EQ(KindOf(AnomalyNamed("lost-update")), "lost update");
  EXPECT_EQ(KindOf(AnomalyNamed("double-cas")), "lost update");
  EXPECT_EQ(KindOf(AnomalyNamed("two-holders")), "two holders");
  EXPECT_EQ(KindOf(AnomalyNamed("duplicated")), "duplicate");
  EXPECT_EQ(KindOf(AnomalyNamed("G2-item", "T1 …. This is a write skew: each read …")),
            "write skew");
  EXPECT_EQ(KindOf(AnomalyNamed("G2-item", "T1 …. This is a read-only anomaly: without T1 …")),
            "read-only anomaly");
  EXPECT_EQ(KindOf(AnomalyNamed("G2-item", "T1 …")), "G2-item");
  EXPECT_EQ(KindOf({{"kind", "G2-item"}, {"explanation", "This is a write skew"}}), "G2-item");
  EXPECT_EQ(KindOf(Json()), "");
}

GalleryRun RunThatSaw(const std::vector<std::string>& kinds) {
  GalleryRun run;
  run.verdict = kinds.empty() ? "valid" : "invalid";
  run.kinds = kinds;
  return run;
}

TEST(GalleryOutcome, AVersionWithoutTheFindingSaysSoAndHolds) {
  GalleryRun fixed;
  fixed.other_version = "This is 11.8.";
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
  GalleryRun failed = RunThatSaw({"write skew"});
  failed.failed = true;
  EXPECT_EQ(Showing(finding, {RunThatSaw({}), RunThatSaw({"write skew"}), failed}), 1u);

  GalleryEntry entry;
  entry.finding = &finding;
  const Json json = ToJson(std::vector<GalleryEntry>{entry})[0];
  EXPECT_EQ(json["no-control"], finding.no_control);
  EXPECT_TRUE(json.contains("comparison"));
  EXPECT_FALSE(json.contains("control"));
}

TEST(GalleryOutcome, FourOfFiveAreEnoughForAFindingAndNoControlMayFail) {
  GalleryRun good, bad;
  good.as_expected = true;
  GalleryEntry entry;
  entry.broken = {good, good, good, good, bad};
  entry.clean = {good, good};
  EXPECT_TRUE(entry.Holds());
  entry.broken.back().failed = true;
  EXPECT_FALSE(entry.Holds());
  entry.broken = {good, good, good, bad, bad};
  EXPECT_FALSE(entry.Holds());
  entry.broken = {good};
  entry.clean = {good, bad};
  EXPECT_FALSE(entry.Holds());
}

TEST(GalleryOutcome, ADirectoryWithoutResultsIsARunThatFailed) {
  EXPECT_TRUE(ReadGalleryRun("/nonexistent").failed);
}

TEST(GalleryOutcome, AHalfWrittenFileIsARunThatFailed) {
  const TemporaryDirectory directory;
  WriteStaleRead(directory);
  directory.Write("results.json", "{\"verdict\": \"val");
  const GalleryRun run = ReadGalleryRun(directory.path());
  EXPECT_TRUE(run.failed);
  EXPECT_THAT(run.reason, testing::HasSubstr("results.json is damaged"));
}

TEST(GalleryOutcome, AFailedEnvironmentIsNoVerdictOnTheStore) {
  const TemporaryDirectory directory;
  directory.Write("results.json",
                  R"({"verdict": "unknown", "counts": {"ok": 0}, "checkers": [
                      {"checker": "environment", "verdict": "unknown", "reason": "no etcd"}]})");
  const GalleryRun run = ReadGalleryRun(directory.path());
  EXPECT_TRUE(run.failed);
  EXPECT_EQ(run.reason, "no etcd");
}

TEST(GalleryOutcome, ARunIsReadFromItsDirectory) {
  const TemporaryDirectory directory;
  WriteStaleRead(directory);
  const GalleryRun run = ReadGalleryRun(directory.path());
  EXPECT_FALSE(run.failed);
  EXPECT_EQ(run.verdict, "invalid");
  EXPECT_EQ(run.ok, 3u);
  ASSERT_TRUE(run.test);
  EXPECT_EQ(run.test->target_version, "3.4");
  EXPECT_THAT(run.kinds, testing::ElementsAre("stale read", "G0"));
  Finding finding;
  finding.kind = "G0";
  EXPECT_EQ(KindsInWords(finding, run), "G0, stale read");
}

}  // namespace
}  // namespace cleave
