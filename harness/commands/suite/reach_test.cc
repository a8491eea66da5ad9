// Tests which changes of a test keep it able to show a bug, and what the counts can prove.
#include "harness/commands/suite/results/reach.h"

#include <gmock/gmock.h>

#include "harness/commands/suite/model/project_test.h"
#include "harness/commands/suite/results/changes.h"
#include "harness/record/request/test_request.h"
#include "harness/record/test_record.h"

namespace cleave {
namespace {

RunAttempt AttemptWithOption(const std::string& name, const std::string& value) {
  TestRequest request;
  request.Add(TestOptionNamed(name), value);
  TestRecord test;
  test.options = request.options();
  RunAttempt run;
  run.reach = RunReachFromJson(ToJson(ReachOfTest(test)));
  return run;
}

TEST(Reach, AHarderTestCanShowTheBugAndAnEasierOneCannot) {
  const std::vector<std::array<std::string, 3>> options = {
      {"rate", "10", "100"},        {"rate", "100", "0"},    {"time-limit", "5s", "2m"},
      {"concurrency", "1", "10"},   {"max-rto", "0s", "5s"}, {"recovery-time", "5m", "10s"},
      {"no-audit", "true", "false"}};
  for (const auto& [name, easier, harder] : options) {
    const RunAttempt easy = AttemptWithOption(name, easier), hard = AttemptWithOption(name, harder);
    EXPECT_EQ(WhatRunLacks(NeedsOfFailure(easy, {}), ReachOfRun(hard)), "");
    RunReach needs = NeedsOfFailure(hard, {});
    EXPECT_THAT(WhatRunLacks(needs, ReachOfRun(easy)), testing::HasSubstr("--" + name));
    needs.KeepCommon(NeedsOfFailure(easy, {}));
    EXPECT_EQ(WhatRunLacks(needs, ReachOfRun(easy)), "");
  }
}

TEST(Reach, ABugNeedsItsWorkloadItsCheckAndItsSnapshot) {
  const RunAttempt set = AttemptWithOption("workload", "set");
  EXPECT_EQ(WhatRunLacks(NeedsOfFailure(set, {}), ReachOfRun(AttemptWithOption("workload", "ids"))),
            "--workload set");
  RunAttempt failed = set;
  failed.judgement.left_out = Omissions{.paths = {"snapshot"}};
  failed.reach.conditions.insert({RunCondition::kCheck, "audit"});
  SeenAnomaly seen;
  EXPECT_EQ(WhatRunLacks(NeedsOfFailure(failed, seen), ReachOfRun(set)), "the rare path snapshot");
  seen.check = "audit";
  EXPECT_EQ(WhatRunLacks(NeedsOfFailure(failed, seen), ReachOfRun(set)), "the check audit");
}

TEST(Reach, ABugNeedsItsRulesAndAWorkloadFileWithWhichItHasShown) {
  const auto attempt = [](const char* hash, const std::vector<std::string>& rules) {
    TestRecord test;
    test.target_description["facts"][0]["always"] = rules;
    Json files;
    files["workload"]["/shop/orders.py"] = hash;
    RunAttempt run;
    run.reach = ReachOfTest(test, files);
    return run;
  };
  SeenAnomaly seen;
  seen.check = "rules";
  RunReach needs = NeedsOfFailure(attempt("1", {"a < b"}), seen);
  needs.KeepCommon(NeedsOfFailure(attempt("2", {"a < b"}), seen));
  EXPECT_EQ(WhatRunLacks(needs, ReachOfRun(attempt("2", {"a < b", "b < c"}))), "");
  EXPECT_EQ(WhatRunLacks(needs, ReachOfRun(attempt("1", {"a <= b"}))), R"(the rule "a < b")");
  EXPECT_EQ(WhatRunLacks(needs, ReachOfRun(attempt("3", {"a < b"}))),
            "the same content of orders.py");
}

TEST(Reach, TheFailureOfAnOlderReleaseNeedsTheSameArgumentsForItsChecks) {
  const RunReach needs = NeedsOfFailure({}, {}, "kv.json --rate 5");
  EXPECT_EQ(WhatRunLacks(needs, ReachOfRun({}, "kv.json --rate 9")), "");
  EXPECT_NE(WhatRunLacks(needs, ReachOfRun({}, "kv.json --consistency eventual --rate 5")), "");
}

/// Each night has a commit, a number of runs, and whether these fail. A ticket accepts them.
std::string TitleAfterNights(const std::vector<std::tuple<int, size_t, bool>>& nights) {
  ModelProject project;
  project.rows[0].ticket = true;
  PastOfTests past;
  std::vector<FindingNews> news;
  for (const auto& one : nights) {
    std::tie(project.commit, project.seeds, project.loss.since) = one;
    Night night = project.Plan();
    project.Run(&night);
    news = AddNight(DigestNight(night).results, &past);
  }
  return JoinNews(news).at(0).Title(true);
}

TEST(FindingOdds, TheLuckyNightOfARareBugDoesNotGiveItsRate) {
  for (const int commit : {1, 2}) {
    EXPECT_EQ(TitleAfterNights({{1, 100, false}, {commit, 1, true}, {3, 9, false}}),
              "lost write: not seen (a)");
  }
  EXPECT_EQ(TitleAfterNights({{1, 100, false}, {2, 3, true}, {3, 3, false}}),
            "lost write: fixed (a)");
}

TEST(FindingOdds, AnAcceptedFindingThatANewBuildShowsFarMoreOftenIsNamed) {
  const auto named = testing::HasSubstr("much more frequent");
  EXPECT_THAT(TitleAfterNights({{1, 1, true}, {1, 9, false}, {2, 5, true}}), named);
  EXPECT_THAT(TitleAfterNights({{1, 4, true}, {1, 1, false}, {2, 5, true}}), testing::Not(named));
}

}  // namespace
}  // namespace cleave
