// Nights of version 1, with what the samples in harness/tests/released lack.
#include "harness/commands/suite/results/older_nights.h"

#include <gmock/gmock.h>

#include "harness/commands/suite/results/finding_ids.h"
#include "harness/commands/suite/results/sample_night_test.h"
#include "harness/record/findings/known_bugs.h"

namespace cleave {
namespace {

NightRun OlderRunWith(const char* anomalies) {
  Json stored = ToJson(SampleNight({"f"}).runs[0]);
  for (const char* later : {"ok", "promise", "interrupted", "unchecked"}) stored.erase(later);
  stored["anomalies"] = ParseJson(anomalies);
  return NightRunFromJson(stored);
}

TEST(OlderNights, AFindingWithoutNeedsKeepsItsFaultsAndItsCleanRuns) {
  Night night = SampleNight({"f"});
  night.past["gone"].findings["lost-write"] = {.name = "lost write", .runs_before = 7};
  Json stored = ToJson(night);
  stored["version"] = 1;
  Json& finding = stored["past_of_other_tests"]["gone"]["findings"]["lost-write"];
  for (const char* later : {"needs", "nights", "runs_older", "last_shown"}) finding.erase(later);
  finding["faults"] = {"kill"};

  const FindingPast read = NightFromJson(stored).past.at("gone").findings.at("lost-write");
  EXPECT_TRUE(read.needs.conditions.contains({RunCondition::kFault, "kill"}));
  EXPECT_EQ(read.nights, 1U);
  EXPECT_EQ(read.runs_older, 7U);
}

TEST(OlderNights, AStaleReadStillFollowsFromAWriteThatOneReplicaLacks) {
  const NightRun run = OlderRunWith(R"([
      {"name": "stale-read", "kind": "stale read", "sentence": "", "needs": {"faults": ["kill"]}},
      {"name": "diverged", "kind": "diverged", "sentence": "",
       "needs": {"faults": ["kill"], "near": ["kill"], "former-name": "lost"}}])");
  EXPECT_EQ(FindingId(run, run.first.anomalies[0]), "diverged-after-kill");
}

TEST(OlderNights, ACrashStillMatchesTheSignatureOfItsBug) {
  NightRun run = OlderRunWith(R"([{"name": "crashed", "kind": "crashed", "sentence": "",
      "log_line": "panic: no backend", "needs": {"former": {"log-line": "panic: nil pointer"}}}])");
  KnownBug bug;
  bug.about.id = "defragment";
  bug.anomalies = {"crashed"};
  bug.message = "nil pointer";
  RecogniseBugs({bug}, "", run.first.store_version, &run.first.anomalies);
  EXPECT_EQ(run.first.anomalies[0].bug.id, "defragment");
}

TEST(OlderNights, ALaterVersionIsRefused) {
  Json stored = ToJson(SampleNight({"p"}));
  stored["version"] = kNightVersion + 1;
  EXPECT_THROW(NightFromJson(stored), std::runtime_error);
}

}  // namespace
}  // namespace cleave
