// Actions on a recording cluster, and their places among random faults and in sequences.
#include "nemesis/actions/action.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "harness/history/faults/requested_fault.h"
#include "harness/run/simulate.h"
#include "nemesis/nemesis.h"
#include "nemesis/package.h"
#include "nemesis/recording_cluster.h"
#include "nemesis/schedules/cues.h"
#include "nemesis/sequences/sequence_order.h"

namespace cleave {
namespace {

class ActingTarget : public RecordingTarget {
 public:
  asio::awaitable<std::string> Act(const StoreAction& action, Node& node, bool undo) override {
    calls.push_back((undo ? "undo " : "") + action.name + " " + node.name());
    asio::steady_timer timer(co_await asio::this_coro::executor);
    while (hangs) {
      timer.expires_after(std::chrono::milliseconds(1));
      co_await timer.async_wait(asio::use_awaitable);
    }
    if (failures-- > 0) throw std::runtime_error("no quorum");
    co_return "done\n";
  }

  std::vector<std::string> calls;
  bool hangs = false;
  int failures = 0;  // of the next calls
};

class Actions : public testing::Test {
 protected:
  Actions() {
    board_.actions = {{.name = "tidy", .summary = ""},
                      {.name = "drain", .summary = "", .undo = true, .disrupts = true}};
    board_.record = [this](Json event) { events_.push_back(std::move(event)); };
    for (const StoreAction& action : board_.actions) DeclareAction(action.name);
    rows_ = FaultsAndActions();
    nemesis_.emplace(cluster_, target_, 1, "", rows_);
    nemesis_->context().actions = &board_;
  }

  void RunUntil(const std::function<bool()>& done) {
    io_.restart();
    while (!done()) ASSERT_GT(io_.run_one(), 0U);
  }
  Json Do(const std::string& f, const std::string& value = "null") {
    Invocation invocation;
    invocation.f = f;
    invocation.value = ParseJson(value);
    std::optional<Json> result;
    asio::co_spawn(io_, nemesis_->Invoke(invocation),
                   [&](const std::exception_ptr&, const Completion& c) { result = c.value; });
    RunUntil([&] { return result.has_value(); });
    return result.value();
  }
  std::string NodeOfTidy(const std::string& value = "null") {
    const Json started = Do("start-tidy", value);
    Do("stop-tidy");
    return started.at("nodes").at(0);
  }

  /// For each start in five simulated minutes, what was active then: "kill>tidy" is a start of tidy
  /// during a kill. Each action works for a second.
  std::set<std::string> Overlaps(const std::vector<std::string>& faults, const char* overlap) {
    std::set<std::string> overlaps, active;
    std::map<std::string, int64_t> ends;
    SimulateOptions options;
    options.answer = [&](const SimulatedEvent& event) {
      if (const auto operation = FaultOperation::Parse(event.op.f)) {
        EXPECT_FALSE(!operation->starts && board_.Of(operation->fault).busy);
        active.erase(operation->fault);
        if (operation->starts) {
          for (const std::string& other : active) overlaps.insert(other + ">" + operation->fault);
          active.insert(operation->fault);
          ends[operation->fault] = event.time + kSecond;
        }
      }
      for (const StoreAction& action : board_.actions) {
        board_.progress[action.name].busy =
            ends.contains(action.name) && event.time < ends[action.name];
      }
      return SimulatedAnswer{EventType::kOk, event.process == kNemesis ? 0 : kSecond / 4};
    };
    const GeneratorPtr nemesis = NemesisGenerator(faults, 3, 0, 1, overlap, {}, &board_);
    const GeneratorPtr reads = gen::Repeat(MakeOp("read"));
    Simulate(gen::TimeLimit(300 * kSecond, gen::Nemesis(nemesis, reads)), options);
    EXPECT_EQ(ends.size(), faults.size()) << "one never started";
    return overlaps;
  }

  /// The starts and stops of one round of the sequence.
  std::vector<std::string> Round(const std::string& sequence) {
    TestOptions options;
    options.nemesis = {"kill", "tidy", "drain"};
    options.sequences = {sequence};
    options.nemesis_interval = 5 * kSecond;
    options.rounds = 1;
    SequenceOrder order(options, {}, board_.actions);
    std::vector<std::string> words;
    for (auto steps = order.Next(); !steps.empty(); steps = order.Next()) {
      for (const ScheduledFault& step : steps) {
        const auto operation = FaultOperation::Parse(step.f);
        if (operation) words.push_back((operation->starts ? "+" : "-") + operation->fault);
        if (step.value.contains(kEveryMs)) words.back() += "*";
      }
    }
    return words;
  }

  RecordingCluster cluster_{3};
  ActingTarget target_;
  ActionBoard board_;
  std::vector<Json> events_;
  std::vector<FaultInfo> rows_;
  std::optional<Nemesis> nemesis_;
  asio::io_context io_;
};

TEST_F(Actions, FaultsAndOtherActionsStartWhileOneWorks) {
  target_.hangs = true;
  Do("start-tidy", R"({"nodes":["n2"]})");
  Do("start-drain", R"({"nodes":["n3"]})");
  EXPECT_EQ(Do("start-kill", R"({"nodes":["n2"]})")["evidence"]["effective"], true);
  RunUntil([this] { return target_.calls.size() == 2; });
  EXPECT_THAT(target_.calls, testing::ElementsAre("tidy n2", "drain n3"));
  EXPECT_TRUE(board_.Of("tidy").busy);
  target_.hangs = false;
  const Json evidence = Do("stop-tidy")["evidence"];
  EXPECT_EQ(evidence["effective"], true);
  EXPECT_EQ(evidence["healed"], true);
  EXPECT_EQ(evidence["output"], "done");
  EXPECT_EQ(evidence["took-ms"],
            events_.at(0)["action"] == "tidy" ? events_[0]["took-ms"] : events_.at(1)["took-ms"]);
}

TEST_F(Actions, AFailureIsNoErrorAndNoEffect) {
  target_.failures = 1;
  Do("start-tidy");
  const Json stop = Do("stop-tidy");
  EXPECT_FALSE(stop.contains("error"));
  EXPECT_EQ(stop["evidence"]["effective"], false);
  EXPECT_EQ(stop["evidence"]["why"], "no quorum");
  EXPECT_TRUE(nemesis_->HealOps().empty());
}

TEST_F(Actions, OneThatHangsIsCancelledAtItsTimeout) {
  board_.actions[0].timeout = std::chrono::milliseconds(10);
  target_.hangs = true;
  Do("start-tidy");
  EXPECT_EQ(Do("stop-tidy")["evidence"]["effective"], false);
  EXPECT_EQ(events_.at(0)["succeeded"], false);
}

TEST_F(Actions, EvenAFailedOneIsUndoneUntilThatSucceeds) {
  target_.failures = 2;
  Do("start-drain", R"({"nodes":["n1"]})");
  EXPECT_EQ(Do("stop-drain")["evidence"]["healed"], true);
  EXPECT_THAT(target_.calls, testing::ElementsAre("drain n1", "undo drain n1", "undo drain n1"));
}

TEST_F(Actions, OneThatCannotBeUndoneStaysActiveForTheNextStop) {
  board_.actions[1].timeout = std::chrono::milliseconds(100);
  board_.actions[1].then = StoreAction::kStart;
  cluster_.node(0).processes.clear();
  target_.failures = 1000;
  Do("start-drain", R"({"nodes":["n1"]})");
  EXPECT_EQ(Do("stop-drain")["error"], "\"undo\" failed: no quorum");
  EXPECT_THAT(nemesis_->Active(), testing::ElementsAre("drain n1"));
  EXPECT_FALSE(cluster_.node(0).Running());
  const size_t calls = target_.calls.size();
  Do("stop-drain");
  EXPECT_EQ(target_.calls.size(), calls + 1) << "a hopeless undo gets one attempt for each stop";
  target_.failures = 0;
  EXPECT_EQ(Do("stop-drain")["evidence"]["healed"], true);
  EXPECT_EQ(std::ranges::count(target_.calls, "drain n1"), 1);
  EXPECT_TRUE(cluster_.node(0).Running());
}

TEST_F(Actions, ItCanBeUndoneBeforeItsStop) {
  Do("start-drain", R"({"nodes":["n1"],"undo-after-ms":1})");
  RunUntil([this] { return !board_.Of("drain").busy; });
  Do("stop-drain");
  EXPECT_THAT(target_.calls, testing::ElementsAre("drain n1", "undo drain n1"));
}

TEST_F(Actions, ARepeatedOneFollowsTheLeader) {
  board_.actions[0].on = "leader";
  target_.leader = "n1";
  Do("start-tidy", R"({"every-ms":2})");
  target_.leader = "n3";
  RunUntil([this] { return events_.size() == 3; });
  const Json evidence = Do("stop-tidy")["evidence"];
  EXPECT_EQ(target_.calls.front(), "tidy n1");
  EXPECT_EQ(target_.calls.back(), "tidy n3");
  EXPECT_EQ(evidence["runs"], events_.size());
}

TEST_F(Actions, ItsNodeHasTheRoleAndRuns) {
  target_.leader = "n2";
  cluster_.node(0).processes.clear();
  for (int i = 0; i < 10; ++i) {
    board_.roles = {};
    board_.actions[0].on = "follower";
    EXPECT_EQ(NodeOfTidy(), "n3");
    EXPECT_EQ(NodeOfTidy(R"({"shape":"leader"})"), "n2");
    board_.roles = {{"data", 2, true}, {"data", 2, true}, {"monitor", 1, false}};
    board_.actions[0].on = "monitor";
    EXPECT_EQ(NodeOfTidy(), "n3");
    board_.actions[0].on = "";
    EXPECT_EQ(NodeOfTidy(), "n2");
  }
}

TEST_F(Actions, AFaultWaitsForTheNextBeginOfARun) {
  const Schedule schedule = ParseSchedule(
      R"({"faults":[{"after":{"action":"tidy","ms":5000},"f":"start-kill"}]})", "schedule");
  Cues cues(io_.get_executor(), schedule, cluster_, target_, nemesis_->names());
  cues.Watch(&board_);
  NodeOfTidy();
  cues.Begin(0);
  EXPECT_EQ(cues.Due(kSecond), std::nullopt);
  NodeOfTidy();
  EXPECT_THAT(cues.Due(100 * kSecond).value_or(0),
              testing::AllOf(testing::Gt(40 * kSecond), testing::Le(105 * kSecond)));
}

TEST_F(Actions, OnlyThoseThatDisruptCountAsAMissingNode) {
  const std::vector<std::string> faults = {"kill:one", "tidy", "drain"};
  EXPECT_THAT(Overlaps(faults, "minority"),
              testing::ElementsAre("drain>tidy", "kill>tidy", "tidy>drain", "tidy>kill"));
  EXPECT_THAT(Overlaps(faults, "any"), testing::Contains("drain>kill"));
  EXPECT_THAT(Overlaps(faults, "none"), testing::IsEmpty());
}

TEST_F(Actions, ThoseOfAGroupNeverOverlap) {
  for (StoreAction& action : board_.actions) action.group = "topology";
  EXPECT_THAT(Overlaps({"tidy", "drain"}, "any"), testing::IsEmpty());
}

TEST_F(Actions, EachAccompaniesASequenceBeforeTheRoundEnds) {
  EXPECT_EQ(Join(Round("crash-all"), " "), "+tidy* +kill -kill -tidy +drain +kill -kill -drain");
  const std::string aimed = Join(Round("crash-in-action"), " ");
  EXPECT_THAT(aimed, testing::HasSubstr("+tidy -tidy +tidy +kill -kill -tidy"));
  EXPECT_THAT(aimed, testing::HasSubstr("+drain -drain +drain +kill -kill -drain"));
}

TEST_F(Actions, NoPackageHasThemAndNoneTakesTheNameOfAFault) {
  EXPECT_THAT(ExpandPackages({"all"}, 3), testing::Not(testing::Contains("tidy")));
  for (const char* name : {"kill", "network", "all", "none", "actions", "crash-all"}) {
    EXPECT_THROW(DeclareAction(name), UsageError) << name;
  }
}

}  // namespace
}  // namespace cleave
