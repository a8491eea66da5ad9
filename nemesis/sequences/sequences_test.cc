// Plays sequences in virtual time, against a model of a store that only elects and restarts.
#include "nemesis/sequences/sequences.h"

#include <gmock/gmock.h>

#include <cmath>

#include "harness/base/suggest.h"
#include "harness/history/faults/requested_fault.h"
#include "harness/run/live/service_watch.h"
#include "harness/run/simulate.h"
#include "nemesis/fault_test_fixture.h"
#include "nemesis/package.h"
#include "nemesis/recording_cluster.h"
#include "nemesis/registry.h"
#include "nemesis/rehearsal.h"
#include "nemesis/schedules/cues.h"
#include "nemesis/sequences/sequence_guide.h"

namespace cleave {
namespace {

class Sequences : public testing::Test {
 protected:
  struct Strike {
    double at;
    Op op;
    std::string leader;
  };
  Sequences() {
    options_.nemesis = {"partition", "kill", "pause"};
    options_.sequences = {kUsualSequences};
    options_.nemesis_interval = 5 * kSecond;
    options_.time_limit = 60 * kSecond;
  }

  /// Returns whether the sequences ended before the time limit.
  bool Play() {
    strikes_.clear();
    for (stage_.nodes.clear(); std::ssize(stage_.nodes) < options_.nodes;) {
      stage_.nodes.push_back("n" + std::to_string(stage_.nodes.size() + 1));
    }
    leader_ = stage_.nodes.back();
    serves_from_ = 0;
    stage_.leader = [this](const auto& answer) { answer(names_leader_ ? leader_ : ""); };
    stage_.running = [](const std::string&) { return true; };
    stage_.record = [this](const Json& event) {
      if (event.contains("played")) played_.push_back(event["played"]);
    };
    RecordingCluster cluster(options_.nodes);
    NamedNodes names;
    const Schedule none;
    StoreTimeouts timeouts;
    Cues player(io_.get_executor(), none, cluster, target_, names);
    stage_.timeouts = &timeouts;
    player.Follow(GuideSequences(options_, stage_));
    const GeneratorPtr generator = ReplayGenerator(&player);
    Context context{0, {kNemesis}, {kNemesis}};
    for (; context.time < options_.time_limit; context.time += kSecond / 20) {
      Serve(player, context.time);
      io_.restart();
      io_.run();
      const Step step = generator->Next(context, generator);
      if (step.kind == Step::Kind::kDone) return true;
      if (step.kind == Step::Kind::kOp) Inject(player, step.op, context.time);
    }
    return false;
  }

  void Inject(Cues& player, const Op& op, int64_t now) {
    strikes_.push_back({static_cast<double>(now) / kSecond, op, leader_});
    if (op.value.contains("led-by")) {
      EXPECT_EQ(op.value.value("led-by", ""), leader_);
      strikes_.back().op.value.erase("led-by");
    }
    Event event;
    event.process = kNemesis;
    event.type = EventType::kInfo;
    event.time = now;
    event.f = op.f;
    event.value = op.value;
    if (op.value.contains("groups")) event.value["nodes"] = op.value.at("groups")[0];
    if (op.f == "stop-kill") serves_from_ = now + restart_;
    away_.Take(event);
    player.Take(event);
  }

  void Serve(Cues& player, int64_t now) {
    for (const std::string& node : stage_.nodes) {
      if (away_.Away(node) || now < serves_from_) continue;
      if (away_.Away(leader_) && now - led_ < election_) return;
      if (away_.Away(leader_)) leader_ = node;
      if (stage_.leader_only && node != leader_) continue;
      led_ = now;
      Event event;
      event.process = 0;
      event.time = now;
      event.f = writes_ ? "write" : "read";
      event.node = node;
      for (const EventType type : {EventType::kInvoke, EventType::kOk}) {
        event.type = type;
        player.Take(event);
      }
    }
  }

  RecordingTarget target_;
  asio::io_context io_;
  TestOptions options_;
  SequenceStage stage_;
  ServiceWatch away_{Faults()};
  std::string leader_;
  bool names_leader_ = true, writes_ = true;
  int64_t election_ = kSecond / 3, restart_ = 0, led_ = 0, serves_from_ = 0;
  std::vector<Strike> strikes_;
  std::vector<std::string> played_;
};

TEST_F(Sequences, WaitForNoFailoverOfAStoreWithoutALeader) {
  options_.sequences = {"isolate-leader"};
  options_.rounds = 1;
  names_leader_ = writes_ = false;
  for (const bool lacks : {false, true}) {
    stage_.lacks_leader = [lacks] { return lacks; };
    Play();
    const double seconds = strikes_.at(1).at - strikes_.at(0).at;
    EXPECT_EQ(seconds < 3, lacks) << seconds;
  }
}

TEST_F(Sequences, PlayWithinTheGroupWhoseTurnItIs) {
  options_.nodes = 6;
  options_.sequences = {"isolate-leader"};
  options_.rounds = 1;
  for (const bool within : {true, false}) {
    stage_.next_turn = [within](const std::string&) {
      return SequenceStage::Turn{"g2", {"n4", "n5", "n6"}, within};
    };
    Play();
    const Json& cut = strikes_.at(0).op.value;
    EXPECT_EQ(cut["group"], "g2");
    EXPECT_EQ(DumpJson(cut["groups"]),
              within ? R"([["n6"],["n4","n5"]])" : R"([["n6"],["n4","n5","n1","n2","n3"]])");
  }
}

TEST_F(Sequences, TheTellingCasesComeFirstAndNoneIsRepeatedEarly) {
  Play();
  EXPECT_EQ(DumpJson(strikes_.at(0).op.value), R"({"groups":[["n5"],["n1","n2","n3","n4"]]})");
  EXPECT_EQ(strikes_.at(2).op.f + DumpJson(strikes_[2].op.value), R"(start-pause{"nodes":["n1"]})");
  EXPECT_EQ(strikes_.at(4).op.f, "start-kill");
  EXPECT_EQ(strikes_[4].op.value.at("nodes").size(), 5U);
  const size_t usual = ChooseSequences(options_.sequences, {5, options_.nemesis}).size();
  ASSERT_GE(played_.size(), usual);
  played_.resize(usual);
  EXPECT_EQ(std::set<std::string>(played_.begin(), played_.end()).size(), usual);
}

TEST_F(Sequences, ANewLeaderThatCannotWriteEndsTheWaitEverSooner) {
  writes_ = false;
  options_.sequences = {"isolate-leader"};
  options_.nemesis = {"partition"};
  options_.op_timeout = 2 * kSecond;
  options_.rounds = 6;
  ASSERT_TRUE(Play());
  // The election takes a third of a second, and three beats of half a second follow.
  EXPECT_NEAR(strikes_.at(1).at - strikes_.at(0).at, 3.9, 0.6);
  EXPECT_NEAR(strikes_.at(11).at - strikes_.at(10).at, 1.9, 0.6);
}

TEST_F(Sequences, ANodeStaysAwayOnlyUntilItNeedsASnapshot) {
  target_.behind = {"n1"};
  stage_.knows_snapshots = true;
  options_.sequences = {"snapshot-leads"};
  options_.nemesis = {"partition", "kill"};
  options_.rounds = 1;
  ASSERT_TRUE(Play());
  EXPECT_EQ(target_.asked, 2);  // The first look has no answer yet.
  EXPECT_EQ(strikes_.at(1).op.f, "stop-partition");
  EXPECT_LT(strikes_[1].at - strikes_[0].at, 0.2);
}

TEST_F(Sequences, FaultsOutlastASlowElection) {
  election_ = 12 * kSecond;
  options_.time_limit = 200 * kSecond;
  Play();
  EXPECT_NE(strikes_.at(1).leader, strikes_[0].leader);
  EXPECT_NE(strikes_.at(3).leader, strikes_[2].leader);
}

TEST_F(Sequences, NobodyWaitsForAFormerLeaderThatRefusesAllRequests) {
  stage_.leader_only = true;
  Play();
  ASSERT_EQ(strikes_.at(1).op.f, "stop-partition");
  EXPECT_NE(strikes_[1].leader, strikes_[0].leader);
  EXPECT_LT(strikes_.at(2).at - strikes_[1].at, 2);
}

TEST_F(Sequences, AStoreThatStartsSlowlyServesBeforeTheNextFault) {
  restart_ = 24 * kSecond;
  Play();
  ASSERT_EQ(strikes_.at(5).op.f, "stop-kill");
  EXPECT_GE(strikes_.at(6).at - strikes_[5].at, 32);
}

TEST_F(Sequences, EveryFaultStrikesAStoreThatNeverReacts) {
  election_ = INT64_MAX;
  options_.time_limit = 10 * kSecond;
  Play();
  EXPECT_EQ(strikes_.at(4).op.f, "start-kill");
  EXPECT_LT(strikes_[4].at, 8.5);
}

TEST_F(Sequences, ABriefFaultLastsOnceUntilAClientCalls) {
  election_ = 2 * kSecond;
  options_.sequences = {"crash-loop"};
  options_.nemesis = {"kill"};
  Play();
  EXPECT_NEAR(strikes_.at(1).at - strikes_[0].at, 2, 0.1);
  EXPECT_LT(strikes_.at(3).at - strikes_[2].at, 0.2);
}

TEST_F(Sequences, AnUnknownLeaderIsStruckWithinOneTurnOfTheNodes) {
  names_leader_ = false;
  options_.sequences = {"isolate-leader"};
  options_.nemesis = {"partition"};
  options_.rounds = 5;
  EXPECT_TRUE(Play());
  EXPECT_EQ(strikes_.size(), 10U);
  std::set<std::string> values;
  for (const Strike& strike : strikes_) values.insert(DumpJson(strike.op.value));
  EXPECT_EQ(values.size(), 6U);  // five nodes, and the stops
}

TEST_F(Sequences, AllArePossibleUseEveryFaultAndStopWhatTheyStart) {
  options_.sequences = {"all"};
  options_.rounds = 1;
  options_.time_limit = 1000 * kSecond;
  for (const int nodes : {1, 2, 3, 4, 7}) {
    options_.seed = options_.nodes = nodes;
    options_.nemesis = ExpandPackages({"all"}, nodes);
    EXPECT_TRUE(Play()) << nodes;
    std::map<std::string, bool> active;
    for (const Strike& strike : strikes_) {
      const FaultOperation operation = FaultOperation::Parse(strike.op.f).value();
      EXPECT_NE(std::exchange(active[operation.fault], operation.starts), operation.starts);
      if (!operation.starts) continue;
      EXPECT_EQ(Rehearse(*FindFault(operation.fault), strike.op.value, nodes).value_or(""), "");
    }
    EXPECT_EQ(active.size(), options_.nemesis.size());
    EXPECT_THAT(active, testing::Each(testing::Pair(testing::_, false)));
  }
}

TEST_F(Sequences, AStoreInMemoryNeverLosesItsMajority) {
  stage_.avoid = {"kill:majority"};
  options_.sequences = {"all"};
  options_.nemesis = {"partition", "pause", "kill", "power-loss", "shutdown"};
  options_.time_limit = 200 * kSecond;
  Play();
  size_t most = 0;
  for (const Strike& strike : strikes_) {
    const FaultOperation operation = *FaultOperation::Parse(strike.op.f);
    if (operation.starts && FindFault(operation.fault)->Has(kEndsServers))
      most = std::max(most, strike.op.value.at("nodes").size());
  }
  EXPECT_EQ(most, 2U);
}

TEST_F(Sequences, TheScheduleThatTheyRecordPlaysTheSameFaults) {
  for (int seed = 1; seed <= 6; ++seed) {
    options_.seed = seed;
    options_.nodes = 3 + seed % 3;
    options_.sequences = {"all"};
    away_ = ServiceWatch(Faults());
    Play();
    Harm first(options_.nodes, seed), second(options_.nodes, seed + 100);
    for (const Strike& strike : strikes_) {
      const int64_t time = std::llround(strike.at * kSecond);
      ASSERT_EQ(first.Do(strike.op.f, DumpJson(strike.op.value), time).error, "") << seed;
    }
    const Schedule recorded = ParseSchedule(ToText(first.nemesis.schedule()), "schedule.json");
    ASSERT_GT(recorded.faults.size(), 10U);
    Cues player(io_.get_executor(), recorded, second.cluster, second.target,
                second.nemesis.names());
    SimulateOptions simulation;
    simulation.answer = Perfect(0);
    for (const SimulatedEvent& event : SimulateInvocations(ReplayGenerator(&player), simulation)) {
      if (event.op.kind != Op::Kind::kInvoke) continue;
      // An operation is invoked early, to get ready.
      second.Do(event.op.f, DumpJson(event.op.value), event.time + 20 * kMillisecond);
    }
    EXPECT_EQ(ToText(second.nemesis.schedule()), ToText(recorded)) << seed;
  }
}

TEST_F(Sequences, TheSecondFollowerIsNeitherTheFirstNorTheLeader) {
  const ScheduledFault step = ReadSequenceStep({{"start", "pause"}, {"nodes", "b"}});
  EXPECT_EQ(ParametersOfStep(step, {"n2", "n3", "n1"}, "n2").at("nodes"), Json::array({"n1"}));
}

TEST_F(Sequences, AMinorityHasTheSameFurtherNodesInEachStep) {
  const auto nodes = [](const char* text) {
    Json step = ParseJson(text);
    step["start"] = "kill";
    return DumpJson(ParametersOfStep(ReadSequenceStep(step), {"n2", "n5", "n1", "n4", "n3"}, "n1"));
  };
  EXPECT_EQ(nodes(R"({"nodes":"old minority"})"), R"({"nodes":["n2","n3"]})");
  EXPECT_EQ(nodes(R"({"nodes":"a minority"})"), R"({"nodes":["n3","n5"]})");
  EXPECT_EQ(nodes(R"({"nodes":"a minority old"})"), R"({"nodes":["n2","n3","n5"]})");
  EXPECT_EQ(nodes(R"({"nodes":"followers"})"), R"({"nodes":["n1","n3","n4","n5"]})");
  EXPECT_EQ(nodes(R"({"nodes":"others","except":["a"]})"), R"({"nodes":["n1","n2","n3","n4"]})");
}

TEST_F(Sequences, OneThatIsNamedMustBePlayable) {
  EXPECT_THROW(ChooseSequences({"blackuot"}, {5, {"power-loss"}}), UsageError);
  EXPECT_THROW(ChooseSequences({"blackout"}, {5, {"kill"}}), UsageError);
  EXPECT_THROW(ChooseSequences({"split-brain"}, {2, {"partition"}}), UsageError);
}

}  // namespace
}  // namespace cleave
