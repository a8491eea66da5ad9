// Tests the verdict on a store that stops failing over outside a storm.
#include "harness/verdict/failover_record.h"

#include <gtest/gtest.h>

#include "harness/history/notation.h"
#include "harness/run/generator.h"
#include "harness/verdict/judge_storm.h"

namespace cleave {
namespace {

class StoppedFailovers : public testing::Test {
 protected:
  /// The node leads, and is then isolated for so long. `asked` gets two writes meanwhile.
  void Isolate(const std::string& node, int seconds, const std::string& asked, bool serves) {
    Json others = Json::array();
    for (const char* other : {"n1", "n2", "n3"}) {
      if (other != node) others.push_back(other);
    }
    const std::string value = DumpJson({{"groups", Json::array({Json::array({node}), others})}});
    const std::string write = "p0@" + asked + (serves ? ": w1 ok\n" : ": w1 fail\n");
    text_ += R"(nemesis: info leader {"node":")" + node + "\"}\n";
    text_ +=
        "nemesis: invoke start-partition " + value + "\nnemesis: info start-partition " + value;
    text_ += "\n" + write + "+" + std::to_string(seconds * 1000) + "ms\n" + write;
    text_ += "nemesis: invoke stop-partition null\nnemesis: info stop-partition null\n";
  }
  Verdict Judged() const {
    TestRecord test;
    test.options.nodes = 3;
    test.options.recovery_time = 8 * kSecond;
    const RecordedRun run = {"", ParseNotation(text_), test, Json()};
    return JudgeMajorities({run, test, Judges(), Judgement()}).value_or(CheckResult()).verdict;
  }

  std::string text_;
};

TEST_F(StoppedFailovers, AStoreThatNeverFailedOverMayHaveAFixedPrimary) {
  Isolate("n1", 12, "n2", false);
  EXPECT_EQ(Judged(), Verdict::kValid);
}

TEST_F(StoppedFailovers, ALongStallIsNoPassUntilTheStoreFailsOverAgain) {
  Isolate("n1", 3, "n2", true);
  Isolate("n2", 12, "n3", false);
  EXPECT_EQ(Judged(), Verdict::kUnknown);
  Isolate("n2", 3, "n3", true);
  EXPECT_EQ(Judged(), Verdict::kValid);
}

TEST_F(StoppedFailovers, ThreeShortStallsAreNoPass) {
  Isolate("n1", 3, "n2", true);
  for (int i = 0; i < 2; ++i) Isolate("n2", 3, "n3", false);
  EXPECT_EQ(Judged(), Verdict::kValid);
  Isolate("n2", 3, "n3", false);
  EXPECT_EQ(Judged(), Verdict::kUnknown);
}

TEST_F(StoppedFailovers, AMajorityThatHasServedBeforeIsBlamed) {
  Isolate("n1", 3, "n2", true);
  Isolate("n1", 12, "n2", false);
  EXPECT_EQ(Judged(), Verdict::kInvalid);
}

TEST_F(StoppedFailovers, AMajorityThatNobodyAskedIsNotBlamed) {
  Isolate("n1", 3, "n2", true);
  Isolate("n1", 12, "n1", false);
  EXPECT_EQ(Judged(), Verdict::kValid);
}

TEST_F(StoppedFailovers, NothingIsOwedDuringAnotherFault) {
  Isolate("n1", 3, "n2", true);
  text_ += "nemesis: invoke start-pause null\nnemesis: info start-pause {\"nodes\":[\"n3\"]}\n";
  Isolate("n1", 12, "n2", false);
  EXPECT_EQ(Judged(), Verdict::kValid);
}

}  // namespace
}  // namespace cleave
