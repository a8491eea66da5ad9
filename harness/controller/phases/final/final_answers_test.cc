// The final reads decide whether a store has recovered, whatever its probes say.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "harness/controller/phases/whole_run_test.h"

namespace cleave {
namespace {

class ChoosyClient : public Client {
 public:
  explicit ChoosyClient(std::function<bool(const Invocation&)> serves)
      : serves_(std::move(serves)) {}
  asio::awaitable<Completion> Invoke(const Invocation& invocation) override {
    if (serves_(invocation)) co_return Succeeded(nullptr);
    co_return Refused("abort", "the queue is dead");
  }

 private:
  std::function<bool(const Invocation&)> serves_;
};

class FinalAnswersTest : public TestTest {
 protected:
  FinalAnswersTest() {
    setup_.options.ops = 300;
    setup_.options.recovery_time = kMillisecond;
    setup_.workload.final_generator = gen::EachThread(gen::Once(MakeOp("read")));
  }
  Recovery RunWith(const std::function<bool(const std::string& node, bool final)>& serves) {
    target_.open = [&](Node& node) {
      return std::make_unique<ChoosyClient>(
          [&](const Invocation& op) { return serves(node.name(), op.f == "read"); });
    };
    Run();
    return Record().recovery;
  }
};

TEST_F(FinalAnswersTest, AStoreThatAnswersNoFinalReadDidNotRecover) {
  const Recovery recovery = RunWith([](const std::string&, bool final) { return !final; });
  ASSERT_EQ(recovery.missing.size(), 3u);
  EXPECT_THAT(recovery.missing.at("n1"), testing::HasSubstr("abort: the queue is dead"));
  EXPECT_TRUE(recovery.excuses.empty());
}

TEST_F(FinalAnswersTest, ANodeThatServedBesideTheOthersMustAnswer) {
  setup_.nemesis_generator = nullptr;
  const Recovery recovery =
      RunWith([](const std::string& node, bool final) { return !final || node != "n2"; });
  EXPECT_THAT(recovery.missing, testing::ElementsAre(testing::Key("n2")));
}

TEST_F(FinalAnswersTest, ANodeThatNeverReadsIsNoPassEvenIfReadsAreRare) {
  setup_.nemesis_generator = nullptr;
  const auto read_on = [](int32_t thread) {
    return gen::OnThreads([thread](int32_t one) { return one == thread; },
                          gen::Once(MakeOp("read")));
  };
  setup_.workload.generator = gen::Phases({read_on(0), read_on(1), setup_.workload.generator});
  const Recovery recovery =
      RunWith([](const std::string& node, bool reads) { return !reads || node != "n2"; });
  EXPECT_THAT(recovery.left_out, testing::Contains(testing::Property(
                                     &Unchecked::Words, testing::HasSubstr("the data of n2"))));
}

TEST_F(FinalAnswersTest, AllNodesMustReadTheLastWritesEvenIfReadsAreRare) {
  setup_.nemesis_generator = nullptr;
  setup_.workload.generator = gen::Phases({gen::Once(MakeOp("read")), setup_.workload.generator});
  setup_.workload.form = DataForm::kKeys;
  bool written = false;
  setup_.workload.write_again = [&written](int64_t n) {
    written = n > 0;
    return std::vector{MakeOp("write", nullptr, "k" + std::to_string(n))};
  };
  const Recovery recovery = RunWith(
      [&](const std::string& node, bool reads) { return !(reads && written && node == "n2"); });
  EXPECT_THAT(recovery.missing, testing::ElementsAre(testing::Key("n2")));
}

TEST_F(FinalAnswersTest, AFormerLeaderNeedNotAnswerIfOnlyLeadersDo) {
  const Recovery recovery =
      RunWith([](const std::string& node, bool final) { return node == (final ? "n2" : "n1"); });
  EXPECT_TRUE(recovery.missing.empty());
  EXPECT_THAT(recovery.silent, testing::ElementsAre("n1", "n3"));
}

TEST_F(FinalAnswersTest, ALeaderWithoutAThreadGetsTheFinalReads) {
  setup_.options.concurrency = 2;
  const Recovery recovery =
      RunWith([](const std::string& node, bool final) { return node == (final ? "n3" : "n1"); });
  EXPECT_TRUE(recovery.missing.empty());
  EXPECT_EQ(Count("read", "ok"), 1);
}

TEST_F(FinalAnswersTest, ANodeIsNotCheckedIfOnlyThreadsCanMakeTheFinalReads) {
  setup_.options.concurrency = 2;
  setup_.workload.on_event = [](const Event&) {};
  EXPECT_THAT(RunWith([](const std::string&, bool) { return true; }).left_out,
              testing::Contains(testing::Field(&Unchecked::subject, "final reads on n3")));
}

TEST_F(FinalAnswersTest, AStoreThatServesLateHasTheWholeRecoveryTime) {
  setup_.options.recovery_time = 3'600 * kSecond;
  int refusals = 5;
  EXPECT_TRUE(RunWith([&](const std::string&, bool final) {
                return !final || --refusals < 0;
              }).missing.empty());
  EXPECT_EQ(Count("read", "ok"), 3);
}

TEST_F(FinalAnswersTest, ANodeWhoseProbeIsLateHasRecoveredIfItAnswers) {
  nemesis_.on_start = [this] { target_.never_ready = "n1"; };
  const Recovery recovery = RunWith([this](const std::string&, bool final) {
    if (final) target_.never_ready = "";
    return true;
  });
  EXPECT_THAT(recovery.missing, testing::IsEmpty());
}

TEST_F(FinalAnswersTest, FinalReadsThatNeverWorkedWithoutAFaultBlameNoNode) {
  setup_.nemesis_generator = nullptr;
  setup_.options.recovery_time = 3'600 * kSecond;
  const Recovery recovery = RunWith([](const std::string&, bool final) { return !final; });
  EXPECT_THAT(recovery.missing, testing::IsEmpty());
  EXPECT_THAT(recovery.untested, testing::HasSubstr("read has never worked"));
}

TEST_F(FinalAnswersTest, ClientsThatNeverGotAnAnswerExcuseTheStore) {
  EXPECT_THAT(RunWith([](const std::string&, bool) { return false; }).excuses,
              testing::ElementsAre("its clients never got an answer"));
}

TEST_F(FinalAnswersTest, RecoveryTimeThatWasNotGivenIsNotReported) {
  setup_.options.recovery_time = 3'600 * kSecond;
  EXPECT_LT(RunWith([](const std::string&, bool) { return false; }).waited, 3'600 * kSecond);
}

TEST_F(FinalAnswersTest, ANodeIsNotCreditedWithTheAnswersOfTheLeader) {
  target_.follow_leader = true;
  const Recovery recovery = RunWith([this](const std::string&, bool) {
    target_.never_ready = "n3";
    return true;
  });
  EXPECT_THAT(recovery.missing, testing::ElementsAre(testing::Key("n3")));
}

}  // namespace
}  // namespace cleave
