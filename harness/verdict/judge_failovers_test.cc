// What --max-rpo and --max-rto accept, and with which timers a failover is measured.
#include "harness/verdict/judge_failovers.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "harness/history/notation.h"
#include "targets/common/tuning/timers.h"
#include "workloads/own/workload_file.h"

namespace cleave {
namespace {

CheckResult ResultOfLines(const std::vector<std::string>& lines, const TestOptions& options) {
  std::string text;
  for (const std::string& line : lines) text.append(line).append("\n");
  TestRecord test;
  test.options = options;
  Judgement judgement;
  judgement.verdict = judgement.results.emplace_back().verdict = Verdict::kInvalid;
  const RecordedRun run = {"", ParseNotation(text), test, Json()};
  return JudgeFailovers({run, test, Judges(), judgement}).value_or(CheckResult());
}

/// The verdict on the failovers of a run in which n1 acknowledges the element 2, which gets lost.
/// After `pause`, n1 is killed, and `successor` leads.
Verdict VerdictOnLoss(const std::string& limit, const std::string& pause,
                      const std::string& successor) {
  const std::string kill = R"(-kill {"nodes":["n1"]})";
  const std::vector<std::string> lines = {R"(nemesis: info leader {"node":"n1"})",
                                          "p0@n1: a1 ok",
                                          "p0@n1: a2 ok",
                                          "+" + pause,
                                          "p0@n1: a3 ok",
                                          "nemesis: invoke start" + kill,
                                          "nemesis: info start" + kill,
                                          "+2000ms",
                                          R"(nemesis: info leader {"node":")" + successor + "\"}",
                                          "p0@" + successor + ": a4 ok",
                                          "nemesis: invoke stop" + kill,
                                          "nemesis: info stop" + kill,
                                          R"(nemesis: info phase {"phase":"heal"})",
                                          R"(nemesis: info phase {"phase":"final"})",
                                          "p0@" + successor + ": r=[1,3,4]"};
  TestOptions options;
  options.max_rpo = limit;
  return ResultOfLines(lines, options).verdict;
}

TEST(LossLimit, ATimeCountsFromTheOldestLostWriteToTheFailover) {
  EXPECT_EQ(VerdictOnLoss("5s", "1000ms", "n2"), Verdict::kValid);
  EXPECT_EQ(VerdictOnLoss("5s", "60000ms", "n2"), Verdict::kInvalid);
}

TEST(LossLimit, ANumberCountsTheLostWrites) {
  EXPECT_EQ(VerdictOnLoss("1", "1000ms", "n2"), Verdict::kValid);
  EXPECT_EQ(VerdictOnLoss("0", "1000ms", "n2"), Verdict::kInvalid);
}

TEST(LossLimit, ALossWithoutAFailoverIsNotAccepted) {
  EXPECT_EQ(VerdictOnLoss("100", "1000ms", "n1"), Verdict::kInvalid);
}

TEST(Failovers, AUsersCheckThatPassesDoesNotShowThatNothingWasLost) {
  const History history = ParseNotation(R"(nemesis: info leader {"node":"n1"} | p0@n1: a1 ok
      nemesis: invoke start-kill {} | nemesis: info start-kill {"nodes":["n1"]} | +2000ms
      nemesis: info leader {"node":"n2"} | p1@n2: a2 ok
      nemesis: invoke stop-kill {} | nemesis: info stop-kill {}
      nemesis: info phase {"phase":"heal"} | nemesis: info phase {"phase":"final"}
      p1@n2: r=[2])");
  for (const bool has_client : {false, true}) {
    const auto file = std::make_shared<WorkloadFile>();
    file->check = "function";
    file->data_type = "set";
    file->has_client = has_client;
    const TestRecord test;
    Judgement judgement;
    judgement.results.emplace_back().judged_data = true;
    const RecordedRun run = {"", history, test, Json(), file};
    const CheckResult result =
        JudgeFailovers({run, test, Judges(), judgement}).value_or(CheckResult());
    // Only the user knows what the functions of an own client mean.
    EXPECT_EQ(result.data.value("lost-writes", -1), has_client ? -1 : 1);
    EXPECT_EQ(result.unchecked.size(), has_client ? 1u : 0u);
  }
}

/// n2 replaces n1, which acknowledges the lost element 4 during a later partition.
Verdict VerdictOnLateLoss(const std::string& meanwhile, const std::string& kept) {
  TestOptions options;
  options.max_rpo = "1h";
  return ResultOfLines({R"(nemesis: info leader {"node":"n1"} | p0@n1: a1 ok
      nemesis: invoke start-pause {} | nemesis: info start-pause {"nodes":["n1"]} | +2000ms
      nemesis: info leader {"node":"n2"} | p1@n2: a2 ok
      nemesis: invoke stop-pause {} | nemesis: info stop-pause {})",
                        meanwhile,
                        R"(nemesis: invoke start-partition {} | nemesis: info start-partition {}
      p0@n1: a4 ok | nemesis: invoke stop-partition {} | nemesis: info stop-partition {}
      p1@n2: a5 ok
      nemesis: info phase {"phase":"heal"} | nemesis: info phase {"phase":"final"})",
                        "p1@n2: r=" + kept},
                       options)
      .verdict;
}

TEST(LossLimit, TheWritesOfADeposedLeaderBelongToItsFailoverUntilItFollows) {
  EXPECT_EQ(VerdictOnLateLoss("+10ms", "[1,2,5]"), Verdict::kValid);
  EXPECT_EQ(VerdictOnLateLoss("p0@n1: a3 ok", "[1,2,3,5]"), Verdict::kInvalid);
  EXPECT_EQ(VerdictOnLateLoss(R"(nemesis: info rejoined {"node":"n1"})", "[1,2,5]"),
            Verdict::kInvalid);
}

TEST(DowntimeLimit, NeedsAFaultButNoChangeOfLeader) {
  const std::vector<std::string> restart = {"p0@n1: a1 ok",
                                            "nemesis: invoke start-kill {}",
                                            "nemesis: info start-kill {}",
                                            "+2000ms",
                                            "nemesis: invoke stop-kill {}",
                                            "nemesis: info stop-kill {}",
                                            "p0@n1: a2 ok",
                                            "p0@n1: a3 ok"};
  TestOptions options;
  options.nodes = 1;
  options.max_rto = 3'000'000'000;
  EXPECT_EQ(ResultOfLines(restart, options).verdict, Verdict::kValid);
  EXPECT_EQ(ResultOfLines({"p0@n1: a1 ok"}, options).verdict, Verdict::kVacuous);
  options.max_rto = 1'000'000'000;
  EXPECT_EQ(ResultOfLines(restart, options).verdict, Verdict::kInvalid);
}

/// n1 is killed, and n2 takes writes after `meanwhile`.
std::string ReasonAfterFailover(const std::string& meanwhile, const std::string& later) {
  const CheckResult result = ResultOfLines(
      {R"(nemesis: info leader {"node":"n1"} | p0@n1: w1 ok)",
       R"(nemesis: invoke start-kill {} | nemesis: info start-kill {})", meanwhile,
       R"(nemesis: info leader {"node":"n2"} | p0@n2: w2 ok)",
       R"(nemesis: invoke stop-kill {} | nemesis: info stop-kill {})", "p0@n2: w3 ok", later},
      TestOptions());
  return result.reason;
}

TEST(LongestOutage, SaysWhyItExceedsTheDowntime) {
  EXPECT_TRUE(ReasonAfterFailover("+300ms", "p0@n2: w4 ok").ends_with(" ms"));
  EXPECT_TRUE(ReasonAfterFailover("+150ms | p1@n2: r=1 | +150ms", "p0@n2: w4 ok")
                  .ends_with(" ms; some reads succeeded during that outage"));
}

TEST(LongestOutage, IsToldApartFromThoseThatTheTableShows) {
  const std::string reason = ReasonAfterFailover("+300ms", R"(
      nemesis: invoke start-pause {} | nemesis: info start-pause {} | +2000ms
      nemesis: invoke stop-pause {} | nemesis: info stop-pause {}
      nemesis: invoke start-kill {} | nemesis: info start-kill {}
      nemesis: info leader {"node":"n3"} | p0@n3: w4 ok | p0@n3: w5 ok)");
  EXPECT_THAT(reason, testing::ContainsRegex("up to 2[.0-9]* s; the longest outage began at 3.. "
                                             "ms, and the table of failovers has none"));
}

TEST(UnchangedLeader, IsNotClaimedAfterAFaultHasHitIt) {
  const auto result_of_pausing = [](const std::string& node) {
    const std::string pause =
        R"(-pause {"nodes":[")" + node + R"("],"evidence":{"effective":true}})";
    return ResultOfLines(
        {R"(nemesis: info leader {"node":"n1"})", "p0@n1: w1 ok", "nemesis: invoke start-pause {}",
         "nemesis: info start" + pause, "p1@n2: w2 ok", "nemesis: invoke stop-pause {}",
         "nemesis: info stop" + pause, "p1@n2: w3 ok"},
        TestOptions());
  };
  EXPECT_EQ(result_of_pausing("n3").reason, "only n1 led");
  const CheckResult hit = result_of_pausing("n1");
  EXPECT_EQ(hit.reason, "the store named only n1 as leader");
  EXPECT_TRUE(hit.data["warning"].get<std::string>().starts_with(
      "1 fault hit the leader, but no other one was named"));
}

TEST(StoreTimers, AreTheStoresOwnUnlessTheUserSetsThem) {
  using Texts = std::vector<std::string>;
  TestOptions options;
  options.target = "etcd";
  EXPECT_EQ(ChangedTimers(options), Texts{"election-timeout 500 (default 1000)"});
  KeepOwnTimers(&options);
  EXPECT_EQ(options.target_flags.at("election-timeout"), "1000");
  EXPECT_EQ(ChangedTimers(options), Texts());
  options.target = "patroni";
  options.target_flags = {{"ttl", "25"}};
  KeepOwnTimers(&options);
  EXPECT_EQ(ChangedTimers(options), Texts{"ttl 25 (default 30)"});
  options.running = true;
  EXPECT_EQ(ChangedTimers(options), Texts());
}

}  // namespace
}  // namespace cleave
