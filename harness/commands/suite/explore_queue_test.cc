// Tests how much of a search goes to shrinking.
#include "harness/commands/suite/explore_queue.h"

#include <gtest/gtest.h>

#include "harness/commands/suite/classify.h"
#include "harness/commands/suite/results/digest.h"

namespace cleave {
namespace {

class EndlessSearch : public RunSearch {
 public:
  Exploration Describe() const override { return {}; }
  size_t Begin(const std::vector<NightRun>&, const std::vector<NightRun>&) override { return 0; }
  std::optional<ExploredRun> Next(uint64_t, double) override { return ExploredRun(); }
  void Observe(const std::filesystem::path&, ExploredRun*) const override {}
  void Learn(NightRun*) override {}
  bool Surveys() const override { return surveys; }

  bool surveys = false;
};

class ShrinkingInASearch : public testing::Test {
 protected:
  ShrinkingInASearch() {
    test_.name = "t";
    test_.explore = 1800;
    test_.search = search_;
  }

  /// Lets runs fail with these anomalies, and returns those that are shrunk. Shrinking takes all
  /// the time that it gets.
  std::string Shrunk(const std::vector<std::vector<std::string>>& runs) {
    Night night = PlanNight(suite_, "1");
    ExploreQueue queue(suite_, 0, test_.explore, nullptr, &night);
    std::string shrunk;
    for (const std::vector<std::string>& kinds : runs) {
      NightRun& run = night.runs.emplace_back();
      run.test = "t";
      run.first.judgement = {Verdict::kInvalid};
      run.first.seconds = seconds_of_run_;
      for (const std::string& kind : kinds) run.first.anomalies.push_back({kind, kind, ""});
      ClassifyRun(test_.expectation, &run);
      queue.Finished(night.runs.size() - 1, false);
      const QueuedRun next = queue.Next(true).value();
      if (next.shrink == 0) continue;
      shrunk += next.anomaly + ";";
      seconds_ += next.shrink;
      run.explored.shrunk = {{"seconds", next.shrink}, {"anomaly", next.anomaly}, {"command", ""}};
      queue.Finished(night.runs.size() - 1, true);
    }
    return shrunk;
  }

  const std::shared_ptr<EndlessSearch> search_ = std::make_shared<EndlessSearch>();
  Suite suite_;
  SuiteTest& test_ = suite_.tests.emplace_back();
  double seconds_ = 0, seconds_of_run_ = 0;
};

TEST_F(ShrinkingInASearch, ItGetsAThirdAtTheMost) {
  EXPECT_EQ(Shrunk({{"a"}, {"b"}, {"c"}, {"d"}, {"e"}}), "a;b;c;");
  EXPECT_LE(seconds_, 600);
}

TEST_F(ShrinkingInASearch, AFindingOfASlowStoreGetsTimeForSixRuns) {
  seconds_of_run_ = 80;
  EXPECT_EQ(Shrunk({{"a"}}), "a;");
  EXPECT_EQ(seconds_, 480);
}

TEST_F(ShrinkingInASearch, AStoredSearchSaysWhyItHasEndedEarly) {
  test_.first_only = true;
  Night night = PlanNight(suite_, "1");
  ExploreQueue queue(suite_, 0, test_.explore, nullptr, &night);
  for (const RunStatus status : {RunStatus::kPassed, RunStatus::kFailed}) {
    EXPECT_EQ(NightFromJson(ToJson(night)).tests[0].explore.ended_early, "");
    NightRun& run = night.runs.emplace_back();
    run.test = "t";
    run.status = status;
    queue.Finished(night.runs.size() - 1, false);
  }
  EXPECT_EQ(NightFromJson(ToJson(night)).tests[0].explore.ended_early,
            "--first asks for one finding");
}

TEST_F(ShrinkingInASearch, ItWaitsUntilEverySequenceHasRun) {
  search_->surveys = true;
  Night night = PlanNight(suite_, "1");
  ExploreQueue queue(suite_, 0, test_.explore, nullptr, &night);
  NightRun& run = night.runs.emplace_back();
  run.test = "t";
  run.first.judgement = {Verdict::kInvalid};
  run.first.anomalies.push_back({"a", "a", ""});
  ClassifyRun(test_.expectation, &run);
  queue.Finished(0, false);
  EXPECT_EQ(queue.Next(true).value().shrink, 0);
  search_->surveys = false;
  EXPECT_EQ(queue.Next(true).value().anomaly, "a");
}

TEST_F(ShrinkingInASearch, TheRepetitionOfAStandstillInterruptsTheOtherRuns) {
  Night night = PlanNight(suite_, "1");
  ExploreQueue queue(suite_, 0, test_.explore, nullptr, &night);
  NightRun& run = night.runs.emplace_back();
  run.test = "t";
  run.first.judgement = {Verdict::kInvalid};
  run.first.jobs = 2;
  run.first.anomalies.push_back({"majority-unavailable", "majority-unavailable", ""});
  ClassifyRun(test_.expectation, &run);
  EXPECT_FALSE(queue.RepeatIsUrgent());
  queue.Finished(0, false);
  EXPECT_TRUE(queue.RepeatIsUrgent());
  EXPECT_TRUE(queue.Next(true).value_or(QueuedRun()).repeats.has_value());
  EXPECT_FALSE(queue.RepeatIsUrgent());
}

TEST_F(ShrinkingInASearch, AStandstillInFasterTimeCountsOnlyIfItRepeatsAtTheNormalRate) {
  for (const bool fits : {true, false}) {
    Night night = PlanNight(suite_, "1");
    ExploreQueue queue(suite_, 0, test_.explore, nullptr, &night);
    NightRun& run = night.runs.emplace_back();
    run.test = "t";
    run.explored.words = {"--time-rate", "10"};
    run.first.judgement = {Verdict::kInvalid};
    run.first.seconds = fits ? 100 : test_.explore;
    run.first.anomalies.push_back({"majority-unavailable", "majority-unavailable", ""});
    ClassifyRun(test_.expectation, &run);
    run.first.other_verdict = Verdict::kVacuous;
    TestDigest digest;
    digest.searched = true;
    EXPECT_EQ(digest.StatusOf(run), RunStatus::kUndecided);
    queue.Finished(0, false);
    EXPECT_FALSE(queue.RepeatIsUrgent());
    EXPECT_EQ(queue.Next(false).value_or(QueuedRun()).slows_down, fits);
    run.alone = run.first;
    ClassifyRun(test_.expectation, &run);
    EXPECT_EQ(run.status, RunStatus::kFailed);
  }
}

TEST(AtNormalRate, TheStoreGetsAsMuchOfItsOwnTimeAsBefore) {
  const std::vector<std::string> expected = {"--recovery-time", "200000ms", "--rounds", "100",
                                             "--time-limit",    "770000ms"};
  EXPECT_EQ(AtNormalRate({"--time-rate", "10", "--recovery-time", "20s", "--rounds", "100",
                          "--time-limit", "77s"}),
            expected);
}

TEST_F(ShrinkingInASearch, ItCanBeSwitchedOff) {
  test_.search_options.shrink_budget = "0";
  EXPECT_EQ(Shrunk({{"a"}}), "");
}

TEST_F(ShrinkingInASearch, ItTakesEachFindingOnceAndNoKnownOne) {
  test_.expectation.known = {{{"old"}, "T-1"}};
  EXPECT_EQ(Shrunk({{"old"}, {"old", "stale read"}, {"lost write"}, {"lost write", "crashed"}}),
            "stale read;lost write;crashed;");
}

}  // namespace
}  // namespace cleave
