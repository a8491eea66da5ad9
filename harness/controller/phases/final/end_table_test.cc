// Which final reads are repeated, and for how long.
#include "harness/run/live/end_table.h"

#include "harness/controller/phases/whole_run_test.h"
#include "harness/run/clients/answers.h"

namespace cleave {
namespace {

class EndTableTest : public testing::Test {
 protected:
  /// The operations overlap.
  void Do(const std::vector<Op>& ops, const Completion& done = Succeeded(nullptr)) {
    for (const bool returns : {false, true}) {
      for (int i = 0; i < std::ssize(ops); ++i) {
        Event event = EventOf(ops[i], returns ? &done : nullptr);
        event.process = i;
        event.time = ++time_;
        writes_.Take(event, false);
      }
    }
  }
  bool Misses(const char* result, const char* f = "read") {
    return writes_.Misses(MakeOp(f), ParseJson(result));
  }

  EndTable writes_{DataForm::kKeys, LaterWrites::kByTime};
  int64_t time_ = 0;
};

TEST_F(EndTableTest, ARegisterMayEndWithAnyWriteThatNoOtherHasFollowed) {
  EXPECT_FALSE(Misses("null"));
  Do({MakeOp("write", 1)}, Unanswered("timeout"));
  Do({MakeOp("write", 2)});
  Do({MakeOp("write", 3), MakeOp("cas", {2, 4})});
  for (const char* last : {"1", "3", "4"}) EXPECT_FALSE(Misses(last)) << last;
  for (const char* old : {"null", "2"}) EXPECT_TRUE(Misses(old)) << old;
  Do({MakeOp("delete")});
  EXPECT_FALSE(Misses("null"));
}

TEST_F(EndTableTest, AReadDecidesWhenAWriteOfUnknownOutcomeHasHappened) {
  Do({MakeOp("write", 1)}, Unanswered("timeout"));
  Do({MakeOp("read")}, Succeeded(1));
  Do({MakeOp("write", 2)});
  EXPECT_TRUE(Misses("1"));
}

TEST_F(EndTableTest, SetsAndListsMustHaveEveryAcknowledgedElement) {
  Do({MakeOp("add", 1), MakeOp("add", 2), MakeOp("txn", ParseJson(R"([["append","x",7]])"))});
  Do({MakeOp("add", 3)}, Unanswered("timeout"));
  EXPECT_FALSE(Misses("[2,1]"));
  EXPECT_TRUE(Misses("[2,3]"));
  EXPECT_FALSE(Misses(R"([["r","x",[7]]])", "txn"));
  EXPECT_TRUE(Misses(R"([["r","x",null]])", "txn"));
}

class SettlingTest : public TestTest {
 protected:
  /// The first `misses_` reads find `old_`.
  class LateClient : public Client {
   public:
    LateClient(int* misses, Json old) : misses_(*misses), old_(std::move(old)) {}
    asio::awaitable<Completion> Invoke(const Invocation& op) override {
      if (op.f == "read" && misses_-- > 0) co_return Succeeded(old_);
      co_return Succeeded(7);
    }

   private:
    int& misses_;
    const Json old_;
  };

  SettlingTest() {
    setup_.fresh_reads = setup_.workload.repeatable_reads = true;
    setup_.workload.interface = "register";
    setup_.workload.generator = gen::Repeat(MakeOp("write", 7));
    target_.open = [this](Node&) { return std::make_unique<LateClient>(&misses_, old_); };
  }
  Json LastValueOf(const char* f) {
    Json value;
    for (const Json& event : Lines()) {
      if (event["f"] == f) value = event.value("value", Json());
    }
    return value;
  }

  int misses_ = 0;
  Json old_;
};

TEST_F(SettlingTest, NodesThatAgreeOnAnOlderValueMustStillKeepTheLastWrites) {
  setup_.fresh_reads = false;
  setup_.options.recovery_time = kMillisecond;
  setup_.workload.write_again = [](int64_t n) { return std::vector{MakeOp("write", n)}; };
  misses_ = 1'000'000;
  const std::string lost = Run().recovery.unwritable;
  EXPECT_TRUE(lost.starts_with("the store acknowledged a write that n")) << lost;
}

TEST_F(SettlingTest, NoReadIsRepeatedIfNoWriteIsMissing) {
  Run();
  EXPECT_EQ(Count("read", "ok"), 3);
}

TEST_F(SettlingTest, AReadIsRepeatedOnEveryNodeOnceTheWriteShows) {
  misses_ = 4;
  Run();
  EXPECT_EQ(Count("read", "ok"), 6);
  EXPECT_EQ(Count("settled", "info"), 1);
  EXPECT_EQ(LastValueOf("read"), 7);
}

TEST_F(SettlingTest, AStoreThatMayLagGetsTimeToShowTheLaterWriteOfASession) {
  setup_.fresh_reads = false;
  setup_.workload.generator =
      gen::OnThreads([](int32_t thread) { return thread == 0; },
                     gen::Sequence({gen::Once(MakeOp("write", 6)), gen::Once(MakeOp("write", 7))}));
  old_ = 6;
  misses_ = 3;
  Run();
  EXPECT_EQ(Count("settled", "info"), 1);
  EXPECT_EQ(LastValueOf("read"), 7);
}

TEST_F(SettlingTest, AfterAViolationTheHistoryGetsTheLeaderOfTheEnd) {
  target_.traits.leader.elected = true;
  setup_.options.ops = 0;
  setup_.options.time_limit = 3600 * kSecond;
  setup_.options.rate = 100;
  setup_.online = [this](auto...) -> asio::awaitable<VerdictSoFar> {
    target_.leader = "n3";
    co_return VerdictSoFar{.violation = "stale-read"};
  };
  Run();
  EXPECT_EQ(DumpJson(LastValueOf("leader")), R"({"node":"n3"})");
}

}  // namespace
}  // namespace cleave
