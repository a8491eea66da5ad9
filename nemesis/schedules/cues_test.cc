// Tests of faults that wait for events.
#include "nemesis/schedules/cues.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <cmath>

#include "harness/base/temporary_directory_test.h"
#include "harness/run/simulate.h"
#include "nemesis/failovers/failover_schedule.h"
#include "nemesis/recording_cluster.h"

namespace cleave {
namespace {

using ::testing::ElementsAre;
using ::testing::Eq;
using ::testing::HasSubstr;

/// A schedule whose first fault starts after 1 s, and whose second waits for `after`.
struct Waiting {
  explicit Waiting(const std::string& after)
      : schedule(ParseSchedule(R"({"faults":[{"at":1,"f":"start-pause"},{"after":)" + after +
                                   R"(,"f":"stop-pause"}]})",
                               "s.json")),
        cues(io.get_executor(), schedule, cluster, target, names) {
    cues.Watch(&watch);
    cues.Begin(0);
  }

  void Ok(const std::string& f, const std::string& node, int64_t time) {
    Event event;
    event.type = EventType::kOk;
    event.f = f;
    event.node = node;
    event.time = time;
    cues.Take(event);
    watch.Take(event);
  }

  /// Returns once the watch has got this answer.
  void Leads(const std::string& node) {
    target.leader = node;
    watch.Take(Event{});
    const int asked = target.asked;
    while (target.asked < asked + 2) io.run_one();
  }

  const Schedule schedule;
  asio::io_context io;
  RecordingCluster cluster{3};
  RecordingTarget target;
  NamedNodes names;
  StoreView view{cluster, target};
  std::vector<std::string> in_vain;  // as the history has it
  const LeaderWatch::Mark mark = [this](const std::string& what, const Json& value) {
    if (what == "schedule") in_vain.push_back(DumpJson(value));
  };
  LeaderWatch watch{io.get_executor(), cluster, target, view, true, false, mark};
  Cues cues;
};

TEST(Cues, OperationsCountFromTheFaultBefore) {
  Waiting waiting(R"({"ok":2,"ms":5})");
  waiting.Ok("read", "n1", 10);
  waiting.Ok("read", "n1", 20);
  waiting.cues.Invoked(30);
  waiting.Ok("read", "n1", 40);
  EXPECT_EQ(waiting.cues.Due(50), std::nullopt);
  waiting.Ok("write", "n2", 60);
  waiting.Ok("write", "n2", 70);
  EXPECT_THAT(waiting.cues.Due(80), Eq(60 + 5 * kMillisecond));
}

TEST(Cues, OnlyTheFunctionAndTheNodeCountThatAreNamed) {
  Waiting waiting(R"({"ok":1,"f":"write","node":"n2"})");
  waiting.cues.Invoked(1);
  waiting.Ok("read", "n2", 2);
  waiting.Ok("write", "n1", 3);
  EXPECT_EQ(waiting.cues.Due(4), std::nullopt);
  waiting.Ok("write", "n2", 5);
  EXPECT_THAT(waiting.cues.Due(6), Eq(5));
}

TEST(Cues, ATimeAloneCountsFromTheEffectOfTheOperationBefore) {
  Waiting waiting(R"({"ms":100})");
  waiting.cues.Invoked(kSecond);
  waiting.cues.TakesEffect(kSecond + 7);
  EXPECT_THAT(waiting.cues.Due(kSecond + 9), Eq(kSecond + 7 + 100 * kMillisecond));
}

TEST(Cues, ANewLeaderIsAnotherNodeThanBefore) {
  Waiting waiting(R"({"leader":"new"})");
  waiting.watch.Take(Event{});
  const auto due_after = [&](std::optional<std::string> leader) {
    waiting.target.leader = std::move(leader);
    const int asked = waiting.target.asked;
    while (waiting.target.asked < asked + 2) waiting.io.run_one();
    return waiting.cues.Due(5);
  };
  due_after("n1");
  waiting.cues.Invoked(1);
  EXPECT_EQ(due_after(std::nullopt), std::nullopt);
  EXPECT_EQ(due_after("n1"), std::nullopt);
  EXPECT_THAT(due_after("n3"), Eq(5));
}

TEST(Cues, ALeaderIsReplacedOnceAnotherLeadsAndAWriteSucceedsWithoutIt) {
  Waiting waiting(R"({"leader":"replaced"})");
  waiting.Leads("n1");
  waiting.cues.Invoked(1);
  waiting.Ok("write", "n2", 2);
  EXPECT_EQ(waiting.cues.Due(3), std::nullopt);
  waiting.Leads("n3");
  waiting.Ok("read", "n3", 4);
  waiting.Ok("write", "n1", 5);
  EXPECT_EQ(waiting.cues.Due(6), std::nullopt);
  waiting.Ok("write", "n2", 7);
  EXPECT_THAT(waiting.cues.Due(8), Eq(8));
}

TEST(Cues, TheFirstLeaderReplacesOnlyANodeThatIsNamed) {
  for (const bool named : {false, true}) {
    Waiting waiting(named ? R"({"leader":"replaced","node":"n1"})" : R"({"leader":"replaced"})");
    waiting.cues.Invoked(1);
    EXPECT_THAT(waiting.cues.Waiting(), HasSubstr("; the store names no leader"));
    waiting.Leads("n2");
    waiting.Ok("write", "n3", 2);
    EXPECT_EQ(waiting.cues.Due(3).has_value(), named);
  }
}

TEST(Cues, AStoreIsSteadyOnceAllNodesFollowAndWritesSucceed) {
  Waiting waiting(R"({"leader":"steady"})");
  const auto write = [&] {
    for (int i = 0; i < 20; ++i) waiting.Ok("write", "n1", 2);
  };
  const auto processes = std::exchange(waiting.cluster.node(2).processes, {});
  waiting.cues.Invoked(1);
  EXPECT_EQ(waiting.cues.Due(2), std::nullopt);
  waiting.Leads("n1");
  write();
  EXPECT_EQ(waiting.cues.Due(3), std::nullopt);
  EXPECT_THAT(waiting.cues.Waiting(), HasSubstr("; n3 does not follow n1"));
  waiting.cluster.node(2).processes = processes;
  while (waiting.watch.WhyNotSteady() != "too few writes succeed") waiting.io.run_one();
  EXPECT_EQ(waiting.cues.Due(4), std::nullopt);
  write();
  EXPECT_THAT(waiting.cues.Due(5), Eq(5));
}

TEST(Cues, AStepDoesWithoutItsEventAfterItsLimitAndSaysSo) {
  Waiting waiting(R"({"ok":1,"within-ms":2000,"ms":5})");
  waiting.cues.Invoked(kSecond);
  EXPECT_EQ(waiting.cues.Due(3 * kSecond - 1), std::nullopt);
  EXPECT_THAT(waiting.cues.Due(3 * kSecond), Eq(3 * kSecond + 5 * kMillisecond));
  ASSERT_EQ(waiting.in_vain.size(), 1U);
  EXPECT_THAT(waiting.in_vain[0], HasSubstr("faults[1] of the schedule did without its event"));
  EXPECT_THAT(waiting.in_vain[0], HasSubstr(R"("needed":false)"));
}

TEST(Cues, ANodeNeedsASnapshotOnlyIfTheStoreSaysSoAfterTheFaultBefore) {
  Waiting waiting(R"({"snapshot":"needed","node":"n2"})");
  const auto due_after = [&](std::vector<std::string> behind) {
    waiting.target.behind = std::move(behind);
    waiting.cues.Due(4);
    waiting.io.restart();
    waiting.io.run();
    return waiting.cues.Due(5);
  };
  waiting.cues.Invoked(1);
  due_after({"n2"});
  waiting.cues.TakesEffect(2);
  EXPECT_EQ(waiting.cues.Due(5), std::nullopt);
  EXPECT_EQ(due_after({"n1"}), std::nullopt);
  EXPECT_THAT(due_after({"n1", "n2"}), Eq(5));
}

TEST(Cues, SayWhichFaultWaitedInVain) {
  Waiting waiting(R"({"log":"elected"})");
  EXPECT_EQ(waiting.cues.Waiting(), "");
  waiting.cues.Invoked(1);
  EXPECT_THAT(waiting.cues.Waiting(), HasSubstr("faults[1] of the schedule never began"));
}

TEST(Cues, ANewLeaderRestsAsLongAsTheSlowestFailoverTook) {
  const Schedule schedule =
      FailoverSchedule({.failovers = 4, .limit = 100 * kSecond, .faults = {"pause"}});
  asio::io_context io;
  RecordingCluster cluster(3);
  RecordingTarget target;
  target.leader = "n1";
  NamedNodes names;
  StoreView view(cluster, target);
  LeaderWatch watch(io.get_executor(), cluster, target, view, true, false, [](auto&, Json) {});
  Cues cues(io.get_executor(), schedule, cluster, target, names);
  cues.Watch(&watch);
  cues.Begin(0);
  Event write;
  write.type = EventType::kOk;
  write.f = "write";
  write.node = "n1";
  int64_t now = 0;
  // The store is steady at once, so the seconds until the next fault are all rest.
  const auto rest = [&] {
    const int64_t since = now;
    cues.Due(now);
    while (!watch.WhyNotSteady().empty()) {
      for (int i = 0; i < 20; ++i) watch.Take(write);
      io.run_one();
    }
    while (!cues.Due(now)) now += kSecond;
    return (now - since) / kSecond;
  };
  const auto rest_after_failover_of = [&](int64_t seconds) {
    cues.Invoked(now);
    now += seconds * kSecond;
    EXPECT_THAT(cues.Due(now), Eq(now));
    cues.Invoked(now);
    return rest();
  };
  EXPECT_EQ(rest(), 0);
  EXPECT_EQ(rest_after_failover_of(8), 8);
  EXPECT_EQ(rest_after_failover_of(2), 8);
  EXPECT_EQ(rest_after_failover_of(50), 30);
  EXPECT_EQ(rest_after_failover_of(8), 0);  // no fault follows
  EXPECT_TRUE(cues.over());
}

TEST(ReplayGenerator, RepeatsTheScheduleWithNewTimes) {
  const Schedule schedule = ParseSchedule(
      R"({"repeat":true,"faults":[{"at":1,"f":"start-pause"},{"at":3,"f":"stop-pause"}]})", "s");
  asio::io_context io;
  RecordingCluster cluster(3);
  RecordingTarget target;
  NamedNodes names;
  Cues cues(io.get_executor(), schedule, cluster, target, names);
  SimulateOptions options;
  options.answer = Perfect(0);
  options.max_invocations = 5;
  std::vector<int64_t> times;
  for (const auto& event : SimulateInvocations(ReplayGenerator(&cues), options)) {
    times.push_back(std::llround(static_cast<double>(event.time) / kSecond));
  }
  EXPECT_THAT(times, ElementsAre(0, 1, 3, 4, 6));  // the first is a sleep without a length
}

TEST(ReplayGenerator, WaitsForTheEventsOfTheSchedule) {
  Waiting waiting(R"({"ms":100})");
  SimulateOptions options;
  options.answer = Perfect(7);
  const auto events = SimulateInvocations(ReplayGenerator(&waiting.cues), options);
  ASSERT_EQ(events.size(), 3u);  // the first is a sleep without a length
  EXPECT_EQ(events[2].op.f, "stop-pause");
  EXPECT_EQ(events[2].time, events[1].time + 80 * kMillisecond);  // early, to get ready
}

TEST(NewLines, AreThoseThatWereCompletedSince) {
  const TemporaryDirectory directory;
  directory.Write("a.log", "elected\nhalf ");
  NewLines lines({directory});
  LogPattern elected("^half elected$");
  EXPECT_FALSE(lines.Match(elected));
  std::ofstream log(directory / "a.log", std::ios::app);
  log << "elec" << std::flush;
  EXPECT_FALSE(lines.Match(elected));
  log << "ted\n" << std::flush;
  EXPECT_FALSE(lines.Match(elected));  // the beginning of the line is old
  log << "half elected\n" << std::flush;
  EXPECT_TRUE(lines.Match(elected));
  EXPECT_FALSE(lines.Match(elected));
  directory.Write("b.log", "half elected\n");
  EXPECT_TRUE(lines.Match(elected));
}

TEST(NewLines, ComeFromAFileOfAnyNameAfterItsTruncation) {
  const TemporaryDirectory directory;
  directory.Write("trace.txt", "a line that is longer than the next\n");
  NewLines lines({directory});
  LogPattern elected("^elected$");
  directory.Write("trace.txt", "elected\n");
  EXPECT_TRUE(lines.Match(elected));
  EXPECT_FALSE(lines.Match(elected));
}

}  // namespace
}  // namespace cleave
