// Tests that every output of a night says what its runs have left out, and which ids it offers.
#include <gmock/gmock.h>

#include "harness/commands/suite/pages/night_pages.h"
#include "harness/commands/suite/results/sample_night_test.h"

namespace cleave {
namespace {

void ExpectInEveryOutput(const Night& stored, const std::string& words) {
  Night night = NightFromJson(ToJson(stored));
  for (const NightRun& run : stored.runs) night.runs.push_back(NightRunFromJson(ToJson(run)));
  const NightDigest digest = DigestNight(night);
  for (const std::string& text :
       {NightPage(digest), NightJUnit(digest), NightMarkdown(digest), NightJson(digest),
        NightText(digest), SearchScreen(digest), NightScreen(digest, nullptr)}) {
    EXPECT_THAT(text, testing::HasSubstr(words));
  }
}

TEST(NightGaps, AMissingFaultIsNamedAndGivesNoPassIfItWasRequired) {
  Night night = SampleNight({"pp"});
  night.runs[1].first.judgement.left_out = Omissions{{{"power-loss", "FUSE is absent"}}};
  ExpectInEveryOutput(night, "Left out: power-loss, because FUSE is absent.");
  EXPECT_EQ(DigestNight(night).headline, "2 runs passed. 1 fault could not be injected.");
  EXPECT_EQ(DigestNight(night).exit_code, 0);
  night.tests[0].explore = {.budget = 1, .finished = true, .impossible = {{"clock", "none", true}}};
  ExpectInEveryOutput(night, "Left out: clock");
  EXPECT_EQ(DigestNight(night).exit_code, 2);
}

TEST(NightGaps, AnAcceptedRunThatStoppedEarlyIsNoWholeTest) {
  Night night = SampleNight({"k"});
  night.runs[0].first.judgement.left_out =
      Omissions{.idle = {"kill"}, .cut_short = true, .seconds = 1.2, .planned = 60};
  ExpectInEveryOutput(night, "1 run stopped at an accepted anomaly, after about 1 of 60 s");
  ExpectInEveryOutput(night, "Never took effect: kill.");
}

TEST(NightGaps, AStandstillThatWasNotRepeatedNamesTheLoad) {
  Night night = SampleNight({"f"});
  night.runs[0].causes = {"majority-unavailable"};
  night.runs[0].first.load = 3;
  ExpectInEveryOutput(night, "Not repeated alone: 1 run");
  ExpectInEveryOutput(night, "The load was up to 3.0 per core");
}

TEST(NightGaps, AFaultIsUntriedOnlyIfNoRunHadIt) {
  Night night = SampleNight({"p", "p"});
  night.runs[0].first.judgement.left_out = Omissions{.untried = {"kill", "clock"}};
  night.runs[1].first.judgement.left_out = Omissions{.untried = {"clock", "pause"}};
  ExpectInEveryOutput(night, "Not tried in any run: clock.");
}

TEST(NightGaps, TheStrictModeIsUntriedIfEveryPowerLossFollowedExt4) {
  Night night = SampleNight({"p", "p"});
  night.runs[0].first.judgement.left_out = Omissions{.untried = {"clock", "power-loss"}};
  night.runs[1].first.judgement.left_out =
      Omissions{.untried = {"clock"}, .struck = {"power-loss"}};
  ExpectInEveryOutput(night, "Not tried in any run: clock, power-loss:all-strict.");
  night.runs[1].first.judgement.left_out->strict = true;
  ExpectInEveryOutput(night, "Not tried in any run: clock.");
}

TEST(NightGaps, AnEntryIsListedIfNoRunOfAWholeNightNeededIt) {
  Night night = SampleNight({"k", "p"});
  night.tests[0].known = night.tests[1].known = {"A (lost)", "B (stale)"};
  night.runs[0].known = {"B (stale)"};
  ExpectInEveryOutput(night, "no run needed it: A (lost).");
  night.runs.erase(night.runs.begin());
  EXPECT_THAT(DigestNight(night).gaps.unused_entries, testing::IsEmpty());
}

TEST(NightIds, TheEntryOfASuiteNamesOnlyTheFaultThatItsRowFixes) {
  Night night = SampleNight({"g"});
  night.runs[0].first.anomalies = {{"lost", "lost write", "It is gone."}};
  night.runs[0].first.anomalies[0].needs = {{"faults", {"kill:minority", "pause:one"}},
                                            {"near", {"kill:minority", "pause:one"}}};
  for (const auto& [fault, id] :
       std::map<std::string, std::string>{{"", "id:lost-write"},
                                          {"clock", "id:lost-write"},
                                          {"kill", "id:lost-write-after-kill"},
                                          {"kill:minority", "id:lost-write-after-kill-minority"}}) {
    night.tests[0].fault = fault;
    const RunGroup group = DigestNight(night).groups.at(0);
    EXPECT_THAT(group.KnownIds(group.tests[0]), testing::ElementsAre(id));
  }
}

}  // namespace
}  // namespace cleave
