// Simulates the generators for --nemesis and for replayed schedules.
#include "nemesis/package.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <map>
#include <set>

#include "harness/history/faults/requested_fault.h"
#include "harness/run/simulate.h"
#include "nemesis/calm.h"
#include "nemesis/choice.h"
#include "nemesis/recording_cluster.h"
#include "nemesis/schedules/cues.h"

namespace cleave {
namespace {

using ::testing::AllOf;
using ::testing::Contains;
using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsSupersetOf;
using ::testing::Not;
using ::testing::UnorderedElementsAre;

struct Taken {
  int64_t time;  // since the generator's start
  Op op;
};

/// The operations of the nemesis in a phase that follows a first phase of 3 s. Two clients run at
/// the same time; their answers take 100 ms.
std::vector<Taken> Play(GeneratorPtr g, int64_t duration) {
  Op read;
  read.f = "read";
  const GeneratorPtr reads = gen::Repeat(read);
  SimulateOptions options;
  options.seed = 1;
  options.answer = [](const SimulatedEvent& e) {
    return SimulatedAnswer{EventType::kOk, e.process == kNemesis ? 0 : 100 * kMillisecond};
  };
  const GeneratorPtr main = gen::TimeLimit(duration, gen::Nemesis(std::move(g), reads));
  const GeneratorPtr all = gen::Then(gen::Clients(gen::Limit(60, reads)), main);
  std::vector<Taken> taken;
  int64_t start = -1;
  for (const SimulatedEvent& e : SimulateInvocations(all, options)) {
    if (e.process != kNemesis) continue;
    if (start < 0) start = e.time;
    if (e.op.kind == Op::Kind::kInvoke) taken.push_back({e.time - start, e.op});
  }
  return taken;
}

const std::vector<std::string> kAllFaults = {"partition", "kill", "pause"};

TEST(NemesisGenerator, AFaultWithoutAWayBackChoosesNoMajority) {
  using Faults = std::vector<std::string>;
  for (const Faults& faults : {Faults{"kill"}, Faults{"kill", "pause"}}) {
    for (const char* overlap : {"minority", "any"}) {
      std::set<std::string> shapes;
      const GeneratorPtr g =
          NemesisGenerator(faults, 5, kSecond, 1, overlap, {}, nullptr, nullptr, {"kill"});
      for (const Taken& taken : Play(g, 200 * kSecond)) {
        if (taken.op.f == "start-kill") shapes.insert(taken.op.value.value("shape", ""));
      }
      EXPECT_THAT(shapes, UnorderedElementsAre("one", "minority", "leader"));
    }
  }
}

TEST(NemesisGenerator, InTenSecondsEveryFaultStartsAndStops) {
  for (const int nodes : {3, 5}) {
    for (uint64_t seed = 1; seed <= 200; ++seed) {
      const int64_t interval = NemesisInterval(10 * kSecond, kAllFaults);
      std::map<std::string, int> count;
      for (const Taken& t : Play(NemesisGenerator(kAllFaults, nodes, interval, seed), 10 * kSecond))
        ++count[t.op.f];
      EXPECT_EQ(count.size(), 6u) << nodes << " nodes, seed " << seed;
    }
  }
}

/// The most faults that were active at once, and the most nodes that they took away together.
struct Together {
  size_t faults = 0;
  int nodes = 0;
};

Together MostTogether(const std::vector<std::string>& faults, int nodes,
                      const std::string& overlap) {
  Together most;
  for (uint64_t seed = 1; seed <= 20; ++seed) {
    std::map<std::string, int> active;
    const auto g = NemesisGenerator(faults, nodes, kSecond, seed, overlap);
    for (const Taken& t : Play(g, 100 * kSecond)) {
      const auto operation = FaultOperation::Parse(t.op.f);
      active.erase(operation->fault);
      if (!operation->starts) continue;
      const std::string shape = t.op.value["shape"];
      if (overlap != "any" && operation->fault == "kill" && shape == "all") {
        EXPECT_TRUE(active.empty()) << "all nodes crashed during another fault";
        continue;
      }
      active[operation->fault] = NodesTaken(shape, nodes);
      int taken = 0;
      for (const auto& [fault, count] : active) taken += count;
      most = {std::max(most.faults, active.size()), std::max(most.nodes, taken)};
    }
  }
  return most;
}

// A partition and a kill once took away the majority of three nodes: nothing succeeded for 18 s.
TEST(NemesisGenerator, FaultsTogetherLeaveAMajority) {
  for (const auto& [nodes, minority] : std::map<int, int>{{3, 1}, {4, 1}, {5, 2}, {6, 2}, {7, 3}}) {
    const Together most = MostTogether(kAllFaults, nodes, "minority");
    EXPECT_EQ(most.nodes, minority) << nodes << " nodes";
    EXPECT_EQ(most.faults, static_cast<size_t>(minority)) << nodes << " nodes";
  }
}

TEST(NemesisGenerator, OneFaultAtATimeAlsoLeavesAMajority) {
  const Together most = MostTogether(kAllFaults, 7, "none");
  EXPECT_EQ(most.faults, 1u);
  EXPECT_EQ(most.nodes, 3);
}

TEST(NemesisGenerator, WithoutALimitEveryFaultMayTakeAllNodes) {
  const Together most = MostTogether(kAllFaults, 3, "any");
  EXPECT_EQ(most.faults, 3u);
  EXPECT_GT(most.nodes, 3);
}

TEST(NemesisGenerator, AWrongClockTakesNoNodeAway) {
  const std::vector<std::string> faults = {"partition", "clock:all"};
  EXPECT_EQ(MostTogether(faults, 3, "minority").faults, 2u);
  EXPECT_EQ(MostTogether(faults, 3, "none").faults, 1u);
}

// A store that had nothing on disk passed the default faults.
TEST(NemesisGenerator, TheUsualFaultsNowAndThenCrashAllNodes) {
  std::map<std::string, int> shapes;
  for (const Taken& t : Play(NemesisGenerator(kAllFaults, 3, kSecond, 1), 300 * kSecond)) {
    if (t.op.f == "start-kill") ++shapes[t.op.value["shape"]];
  }
  EXPECT_GT(shapes["all"], 0);
  EXPECT_GT(shapes["one"], 0);
  EXPECT_EQ(shapes["majority"], 0);
}

TEST(NemesisGenerator, AFaultThatTakesTheMajorityIsAlone) {
  EXPECT_EQ(MostTogether({"kill:majority", "pause", "partition"}, 5, "minority").nodes, 3);
}

TEST(NemesisGenerator, NodesHaveTimeToRecoverBeforeOthersAreTaken) {
  int64_t stopped = -kSecond;
  for (const Taken& t : Play(NemesisGenerator(kAllFaults, 3, kSecond, 1), 100 * kSecond)) {
    if (t.op.f.starts_with("start-")) {
      EXPECT_GE(t.time, stopped + kSecond / 2);
    }
    stopped = t.time;
  }
}

TEST(NemesisGenerator, SmallFaultsDoNotKeepALargeOneFromStarting) {
  std::map<std::string, int> count;
  const auto g = NemesisGenerator({"kill:one", "pause:one", "partition:halves"}, 5, kSecond, 1);
  for (const Taken& t : Play(g, 300 * kSecond)) ++count[t.op.f];
  EXPECT_GT(count["start-partition"], count["start-kill"] / 2);
}

// A pause of a killed node, or a kill of a paused one, would prove nothing.
TEST(NemesisGenerator, OnOneNodeFaultsExcludeEachOtherAndAllAreDoneInFiveIntervals) {
  for (uint64_t seed = 1; seed <= 200; ++seed) {
    const auto g = NemesisGenerator({"kill", "pause"}, 1, 2 * kSecond, seed);
    std::map<std::string, int> count;
    std::string active;
    for (const Taken& t : Play(g, 10 * kSecond)) {
      ++count[t.op.f];
      const std::string fault = t.op.f.substr(t.op.f.find('-') + 1);
      const bool start = t.op.f.starts_with("start-");
      EXPECT_EQ(active, start ? "" : fault) << seed;
      active = start ? fault : "";
    }
    EXPECT_EQ(count.size(), 4u) << seed;
  }
}

TEST(NemesisGenerator, StartsAndStopsOfEachFaultAlternate) {
  const auto g = NemesisGenerator({"partition", "kill"}, 5, kSecond, 3);
  std::map<std::string, std::string> last = {{"partition", "stop"}, {"kill", "stop"}};
  for (const Taken& t : Play(g, 60 * kSecond)) {
    const size_t dash = t.op.f.find('-');
    std::string& before = last.at(t.op.f.substr(dash + 1));
    EXPECT_NE(before, t.op.f.substr(0, dash));
    before = t.op.f.substr(0, dash);
  }
}

TEST(NemesisGenerator, OperationsAreHalfToOneAndAHalfIntervalsApart) {
  const auto g = NemesisGenerator({"pause"}, 5, kSecond, 4);
  const auto taken = Play(g, 100 * kSecond);
  ASSERT_GT(taken.size(), 60u);
  EXPECT_LE(taken[0].time, kSecond / 2);
  for (size_t i = 1; i < taken.size(); ++i) {
    EXPECT_GE(taken[i].time - taken[i - 1].time, kSecond / 2);
    EXPECT_LE(taken[i].time - taken[i - 1].time, kSecond * 3 / 2);
  }
}

std::string Text(const GeneratorPtr& g) {
  std::string all;
  for (const Taken& t : Play(g, 30 * kSecond)) {
    all += std::to_string(t.time) + t.op.f + DumpJson(t.op.value);
  }
  return all;
}

TEST(NemesisGenerator, TheSameSeedDoesTheSame) {
  const auto text = [](uint64_t seed) {
    return Text(NemesisGenerator({"partition", "kill"}, 5, kSecond, seed));
  };
  EXPECT_EQ(text(1), text(1));
  EXPECT_NE(text(1), text(2));
}

TEST(NemesisGenerator, ASingleKindOfFaultHasNothingToOverlap) {
  const auto text = [](const std::string& overlap) {
    return Text(NemesisGenerator({"kill"}, 3, kSecond, 1, overlap));
  };
  EXPECT_EQ(text("minority"), text("any"));
  EXPECT_EQ(text("none"), text("any"));
  EXPECT_THAT(text("minority"), HasSubstr("\"all\""));
}

TEST(NemesisGenerator, AStreamDoesNotDependOnTheOthers) {
  const auto kills = [](const std::vector<std::string>& faults) {
    std::string all;
    for (const Taken& t : Play(NemesisGenerator(faults, 5, kSecond, 9, "any"), 30 * kSecond)) {
      if (t.op.f.ends_with("kill")) all += t.op.f + DumpJson(t.op.value);
    }
    return all;
  };
  EXPECT_EQ(kills({"kill"}), kills(kAllFaults));
}

TEST(NemesisGenerator, AGivenShapeIsTheOnlyOne) {
  const auto g = NemesisGenerator({"partition:bridge", "partition:halves-one-way"}, 5, kSecond, 1);
  std::set<std::string> shapes;
  for (const Taken& t : Play(g, 60 * kSecond)) {
    if (t.op.f == "start-partition") shapes.insert(t.op.value["shape"].get<std::string>());
  }
  EXPECT_THAT(shapes, UnorderedElementsAre("bridge", "halves-one-way"));
}

TEST(NemesisGenerator, IsNullWithoutFaults) {
  EXPECT_EQ(NemesisGenerator({}, 5, kSecond, 1), nullptr);
}

TEST(ValidateNemesis, NamesTheWrongWordAndTheRightOnes) {
  EXPECT_EQ(ValidateNemesis({"partition", "kill:leader", "partition:one-one-way"}, 5),
            std::nullopt);
  EXPECT_THAT(
      *ValidateNemesis({"fire"}, 5),
      AllOf(HasSubstr("unknown fault 'fire'\n  known: partition, delay,"), HasSubstr(", all")));
  EXPECT_THAT(
      *ValidateNemesis({"kill:some"}, 5),
      HasSubstr("unknown selector of fault kill 'some': did you mean 'one'?\n  known: one,"));
  EXPECT_THAT(*ValidateNemesis({"kill:"}, 5), HasSubstr("unknown selector of fault kill ''"));
}

TEST(ExpandPackages, NameTheirFaultsThatTheNodesAllow) {
  EXPECT_THAT(ExpandPackages({"kill:leader", "process"}, 3),
              ElementsAre("kill:leader", "pause", "cpu", "kill", "oom-kill", "shutdown"));
  EXPECT_THAT(ExpandPackages({"all"}, 3), IsSupersetOf({"partition", "kill"}));
  EXPECT_THAT(ExpandPackages({"all"}, 1), Not(Contains("partition")));
}

TEST(ExpandPackages, AllLeavesClientsAlone) {
  EXPECT_EQ(ExpandPackages({"all"}, 3).size(), 20u);
  EXPECT_THAT(ExpandPackages({"clients"}, 1),
              ElementsAre("answer-lost", "request-delayed", "client-reset", "client-cut"));
}

TEST(ExpandPackages, CrashNamesTheFaultsThatLetServersDie) {
  const auto crash = ExpandPackages({"crash"}, 3);
  EXPECT_THAT(crash, IsSupersetOf({"kill", "oom-kill"}));
  EXPECT_THAT(crash, Not(Contains("pause")));
  EXPECT_THAT(Packages(), IsSupersetOf({"network", "process", "crash", "clock", "all"}));
}

TEST(ExpandPackages, LeaveOutWhatIsNotUsableUnlessItIsNamed) {
  const auto usable = [](const FaultInfo& fault) { return fault.name != "clock"; };
  EXPECT_THAT(ExpandPackages({"all"}, 3, usable), Not(Contains("clock")));
  EXPECT_THAT(ExpandPackages({"clock"}, 3, usable), ElementsAre("clock"));
}

TEST(OnlyWhile, FaultsThatAreActiveStopAlsoWhenNoneMayStart) {
  for (uint64_t seed = 11; seed <= 17; ++seed) {
    int asked = 0;
    const auto may_start = [&asked] { return ++asked < 300; };
    std::map<std::string, int> active;
    const auto g = NemesisGenerator(kAllFaults, 5, kSecond, seed, "any");
    for (const Taken& t : Play(OnlyWhile(may_start, g), 20 * kSecond)) {
      const auto operation = FaultOperation::Parse(t.op.f);
      active[operation->fault] += operation->starts ? 1 : -1;
    }
    EXPECT_GE(asked, 300);
    for (const auto& [fault, count] : active) EXPECT_EQ(count, 0) << fault << ", seed " << seed;
  }
}

TEST(WithCalm, NoFaultIsActiveInACalmPhase) {
  constexpr int64_t kUnrest = 6 * kSecond, kCalm = 3 * kSecond;
  for (uint64_t seed = 1; seed <= 5; ++seed) {
    const auto g = NemesisGenerator(kAllFaults, 5, kSecond, seed, "any");
    int active = 0, calms = 0;
    int64_t last_stop = 0, unrest = -1;
    for (const Taken& t : Play(WithCalm(kUnrest, kCalm, g), 60 * kSecond)) {
      const bool starts = FaultOperation::Parse(t.op.f)->starts;
      if (starts && active == 0 && (unrest < 0 || t.time >= last_stop + kCalm)) {
        calms += last_stop > 0;
        unrest = t.time;
      }
      if (starts) {
        EXPECT_LT(t.time, unrest + kUnrest) << "seed " << seed;
      }
      active += starts ? 1 : -1;
      if (!starts) last_stop = t.time;
    }
    EXPECT_GE(calms, 3) << "seed " << seed;
  }
}

TEST(ExpandPackages, WhatACorrectStoreNeedNotSurviveMustBeNamed) {
  EXPECT_THAT(ExpandPackages({"all"}, 3), Not(Contains("damage")));
  EXPECT_THAT(ExpandPackages({"disk"}, 3), Not(Contains("disk-lies")));
  for (const Taken& t : Play(NemesisGenerator({"corrupt"}, 3, kSecond, 1), 100 * kSecond)) {
    EXPECT_THAT(DumpJson(t.op.value), Not(HasSubstr("undetected")));
  }
}

TEST(ValidateNemesis, AFaultThatNeedsMoreNodesIsRefused) {
  EXPECT_EQ(ValidateNemesis({"kill:leader", "partition:bridge"}, 2),
            "partition bridge needs at least 3 nodes and there are 2");
  EXPECT_EQ(ValidateNemesis({"partition"}, 1),
            "partition halves needs at least 2 nodes and there are 1");
  EXPECT_EQ(ValidateNemesis({"partition"}, 2), std::nullopt);
  EXPECT_EQ(ValidateNemesis({"kill", "pause"}, 1), std::nullopt);
}

TEST(NemesisGenerator, ChoosesOnlyShapesThatTheNodesAllow) {
  std::set<std::string> shapes;
  for (const Taken& t : Play(NemesisGenerator({"partition"}, 2, kSecond, 1), 200 * kSecond)) {
    if (t.op.f == "start-partition") shapes.insert(t.op.value["shape"].get<std::string>());
  }
  EXPECT_THAT(shapes,
              UnorderedElementsAre("halves", "halves-one-way", "one", "one-one-way", "leader",
                                   "leader-one-way", "single-link", "single-link-one-way"));
}

TEST(ReplayGenerator, DoesTheSameAtTheSameTimesAfterItsStart) {
  Schedule schedule;
  schedule.faults = {{2 * kSecond, "start-kill", ParseJson(R"({"nodes":["n2"]})")},
                     {2 * kSecond, "start-pause", ParseJson(R"({"nodes":["n1"]})")},
                     {5 * kSecond, "stop-kill", nullptr}};
  asio::io_context io;
  RecordingCluster cluster(3);
  RecordingTarget target;
  NamedNodes names;
  Cues cues(io.get_executor(), schedule, cluster, target, names);
  const auto taken = Play(ReplayGenerator(&cues), 100 * kSecond);
  ASSERT_EQ(taken.size(), 3u);
  for (size_t i = 0; i < 3; ++i) {
    EXPECT_EQ(taken[i].time, schedule.faults[i].at - 20 * kMillisecond);  // early, to get ready
    EXPECT_EQ(taken[i].op.f, schedule.faults[i].f);
    EXPECT_EQ(taken[i].op.value, schedule.faults[i].value);
  }
}

}  // namespace
}  // namespace cleave
