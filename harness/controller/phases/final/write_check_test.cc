// Which nodes must take writes again, and which need not.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "harness/controller/phases/final/recovery.h"
#include "harness/controller/phases/whole_run_test.h"
#include "harness/run/live/service_survey.h"

namespace cleave {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;
using testing::Key;

class WriteCheckTest : public TestTest {
 protected:
  using Takes = std::function<bool(const std::string& node, bool again)>;

  WriteCheckTest() {
    setup_.options.ops = 300;
    setup_.options.recovery_time = kMillisecond;
    setup_.workload.write_again = [](int64_t n) { return std::vector{MakeOp("write", n)}; };
  }
  /// Every node answers reads.
  Recovery RunWith(const Takes& takes) {
    target_.open = [&](Node& node) { return std::make_unique<Writer>(this, takes, node.name()); };
    Run();
    return Record().recovery;
  }

  class Writer : public Client {
   public:
    Writer(WriteCheckTest* test, const Takes& takes, std::string node)
        : test_(*test), takes_(takes), node_(std::move(node)) {}
    asio::awaitable<Completion> Invoke(const Invocation& op) override {
      const bool again = !op.value.is_null();
      used_ = used_ || !again;
      const bool clings = again && used_ && test_.clients_cling_;
      if (op.f == "read" || (takes_(node_, again) && !clings)) co_return Succeeded(nullptr);
      co_return Refused("abort", "read-only");
    }

   private:
    WriteCheckTest& test_;
    const Takes& takes_;
    const std::string node_;
    bool used_ = false;
  };

  bool clients_cling_ = false;  // those of the main phase still talk to a former leader
};

TEST_F(WriteCheckTest, TheWritesStayOutOfTheHistory) {
  int writes = 0;
  const Recovery recovery = RunWith([&](const std::string&, bool again) {
    writes += again;
    return true;
  });
  EXPECT_THAT(recovery.missing, IsEmpty());
  EXPECT_EQ(writes, 3);
  EXPECT_EQ(Count("write", "invoke"), 300);
  EXPECT_EQ(Lines().back()["index"], Lines().size() - 1);
}

TEST_F(WriteCheckTest, ReplicasThatNeverTookWritesNeedNot) {
  EXPECT_THAT(RunWith([](const std::string& node, bool) { return node == "n1"; }).missing,
              IsEmpty());
}

TEST_F(WriteCheckTest, AFailoverMayMoveTheOnlyWritableNode) {
  const auto takes = [](const std::string& node, bool again) {
    return node == (again ? "n3" : "n1");
  };
  EXPECT_THAT(RunWith(takes).missing, IsEmpty());
}

TEST_F(WriteCheckTest, AReadOnlyPrimaryIsBlamedAndNotItsReplicas) {
  const Recovery recovery =
      RunWith([](const std::string& node, bool again) { return node == "n2" && !again; });
  ASSERT_THAT(recovery.missing, ElementsAre(Key("n2")));
  EXPECT_THAT(recovery.missing.at("n2"), HasSubstr("attempts (abort: read-only)"));
  EXPECT_THAT(recovery.excuses, IsEmpty());
}

TEST_F(WriteCheckTest, ANewLeaderWithoutAThreadIsAskedToo) {
  setup_.options.concurrency = 2;
  const auto takes = [](const std::string& node, bool again) {
    return node == (again ? "n3" : "n1");
  };
  EXPECT_THAT(RunWith(takes).missing, IsEmpty());
}

TEST_F(WriteCheckTest, AStoreThatTakesWritesLateHasTheWholeRecoveryTime) {
  setup_.options.recovery_time = 3'600 * kSecond;
  int refusals = 9;
  EXPECT_THAT(
      RunWith([&](const std::string&, bool again) { return !again || --refusals < 0; }).missing,
      IsEmpty());
}

/// The store serves `served` of every `period` last writes, counted for all nodes or for each.
class RhythmTest : public WriteCheckTest,
                   public testing::WithParamInterface<std::tuple<std::pair<int, int>, bool, bool>> {
};

TEST_P(RhythmTest, AStoreThatThrottlesHasRecovered) {
  const auto& [rhythm, for_each_node, only_leader] = GetParam();
  const auto [served, period] = rhythm;
  setup_.workload.write_again = [](int64_t n) {
    const std::string key = "k" + std::to_string(n);
    return std::vector{MakeOp("write", 1, key), MakeOp("cas", Json::array({1, 2}), key),
                       MakeOp("add", 3, key)};
  };
  setup_.workload.generator = gen::Fn(1, [](int64_t n, Random&) {
    constexpr const char* kFunctions[] = {"write", "cas", "add", "write"};
    return MakeOp(kFunctions[n % 4]);
  });
  setup_.workload.functions = {"read", "write", "cas", "add"};
  std::map<std::string, int> counts;
  int refusals = 0;
  const Recovery recovery = RunWith([&](const std::string& node, bool again) {
    const bool throttled = again && counts[for_each_node ? node : ""]++ % period >= served;
    refusals += throttled;
    return !throttled && (!only_leader || node == "n3");
  });
  EXPECT_GT(refusals, 0);
  EXPECT_THAT(recovery.missing, IsEmpty());
  EXPECT_EQ(recovery.unwritable, "");
  EXPECT_FALSE(HasUnfinished(recovery));
}

INSTANTIATE_TEST_SUITE_P(WriteCheckTest, RhythmTest,
                         testing::Values(std::tuple{std::pair{2, 3}, true, false},
                                         std::tuple{std::pair{2, 3}, false, false},
                                         std::tuple{std::pair{2, 3}, false, true},
                                         std::tuple{std::pair{1, 2}, true, false},
                                         std::tuple{std::pair{1, 3}, false, false}));

TEST_F(WriteCheckTest, AClientThatClingsToAFormerLeaderIsReplaced) {
  clients_cling_ = true;
  EXPECT_THAT(RunWith([](const std::string&, bool) { return true; }).missing, IsEmpty());
}

TEST_F(WriteCheckTest, AFunctionThatNeverWorkedIsLeftToTheVacuousCheck) {
  EXPECT_THAT(RunWith([](const std::string&, bool) { return false; }).missing, IsEmpty());
}

TEST_F(WriteCheckTest, AFunctionThatTheRunNeverCalledIsListed) {
  setup_.workload.write_again = [](int64_t n) {
    return std::vector{MakeOp("write", n), MakeOp("delete")};
  };
  EXPECT_THAT(RunWith([](const std::string&, bool) { return true; }).left_out,
              testing::Contains(testing::Field(&Unchecked::subject, "calls of delete")));
}

TEST_F(WriteCheckTest, ARunningStoreThatCanBeReachedHasNoExcuse) {
  setup_.options.running = true;
  asio::io_context io;
  for (const auto& node : cluster_.nodes())
    asio::co_spawn(io, target_.Start(*node), asio::detached);
  io.run();
  const Recovery recovery = RunWith([](const std::string&, bool again) { return !again; });
  EXPECT_EQ(recovery.missing.size(), 3u);
  EXPECT_THAT(recovery.excuses, IsEmpty());
  EXPECT_FALSE(recovery.sees_nodes);
}

TEST_F(WriteCheckTest, AKeyInUseMayBeWritableLateAndOnlyThroughOneNode) {
  setup_.options.recovery_time = 3'600 * kSecond;
  bool used_keys = false;
  setup_.workload.write_used_keys = [&](int64_t n) {
    used_keys = true;
    return std::vector{MakeOp("write", n, "k0"), MakeOp("write", n + 1, "k1")};
  };
  int refusals = 3;
  const Recovery recovery = RunWith([&](const std::string& node, bool) {
    return !used_keys || (node == "n3" && --refusals < 0);
  });
  EXPECT_EQ(refusals, -2);
  EXPECT_EQ(recovery.unwritable, "");
  EXPECT_THAT(recovery.left_out,
              ElementsAre(testing::Property(&Unchecked::Words,
                                            HasSubstr("whether the last writes were kept"))));
}

TEST_F(WriteCheckTest, TheAnswersBeforeTheFirstFaultTellEqualsFromALeaderIfThereAreAny) {
  const auto ask = [this](ServiceSurvey& survey, int node, bool serves) {
    Event event;
    event.f = "write";
    survey.Take(event, cluster_.node(node));
    event.type = serves ? EventType::kOk : EventType::kFail;
    survey.Take(event, cluster_.node(node));
  };
  const std::optional<bool> silent_file;
  ServiceSurvey equals(silent_file), leader(silent_file);
  ServiceSurvey struck_equals(silent_file), struck_leader(silent_file);
  struck_equals.Close();
  struck_leader.Close();
  for (int i = 0; i < 1'000; ++i) {
    ask(equals, i % 3, i < 9 || i % 3 == 0);
    ask(leader, i % 3, i >= 9 || i % 3 == 0);
    ask(struck_equals, i % 3, true);
    ask(struck_leader, i % 3, i % 3 == i / 60 % 3);
    if (i != 8) continue;
    equals.Close();
    leader.Close();
  }
  EXPECT_TRUE(equals.WritesSideBySide("write"));
  EXPECT_FALSE(equals.OnlyLeaderServes());
  EXPECT_FALSE(leader.WritesSideBySide("write"));
  EXPECT_TRUE(leader.OnlyLeaderServes());
  EXPECT_TRUE(struck_equals.WritesSideBySide("write"));
  EXPECT_FALSE(struck_leader.WritesSideBySide("write"));
}

TEST_F(WriteCheckTest, LeadersThatChangeWithEveryAnswerAreNoEquals) {
  const std::optional<bool> silent_file;
  ServiceSurvey leaders(silent_file), equals(silent_file);
  for (int i = 0; i < 1'000; ++i) {
    Event event;
    event.f = "write";
    for (const auto& [survey, serves] :
         {std::pair{&leaders, i % 3 == i / 3 % 3}, std::pair{&equals, i % 3 != 2}}) {
      survey->Close();
      event.type = EventType::kInvoke;
      survey->Take(event, cluster_.node(i % 3));
      event.type = serves ? EventType::kOk : EventType::kFail;
      survey->Take(event, cluster_.node(i % 3));
    }
  }
  EXPECT_FALSE(leaders.WritesSideBySide("write"));
  EXPECT_TRUE(equals.WritesSideBySide("write"));  // although their third node is broken
}

TEST_F(WriteCheckTest, TheTargetFileMaySayWhoServes) {
  setup_.nemesis_generator = nullptr;
  target_.traits.leader.serves_alone = true;
  const auto takes = [](const std::string& node, bool again) { return !again || node == "n3"; };
  EXPECT_THAT(RunWith(takes).missing, IsEmpty());
}

}  // namespace
}  // namespace cleave
