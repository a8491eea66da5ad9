// Tests `cleave check` on histories that contradict themselves.
#include <gmock/gmock.h>

#include "harness/tests/program_test.h"

namespace cleave {
namespace {

using testing::HasSubstr;

class Contradiction : public testing::Test {
 protected:
  void Event(int process, const char* type, const char* f, const char* value, int time = 0) {
    text_ += "{:process " + std::to_string(process) + ", :type :" + type + ", :f :" + f +
             ", :value " + value + ", :time " + std::to_string(time) + "}\n";
  }
  void Ok(int process, const char* f, const char* asked, const char* done, int time = 0) {
    Event(process, "invoke", f, asked, time);
    Event(process, "ok", f, done, time == 0 ? 0 : time + 1);
  }
  /// The exit code: 0 valid, 1 invalid, 2 unknown.
  int Check(const std::string& options = "") {
    const auto result = RunCleave("check " + options + " " + directory_.Write("h.edn", text_));
    output_ = result.output;
    return result.exit_code;
  }

  TemporaryDirectory directory_;
  std::string text_, output_;
};

TEST_F(Contradiction, TimesThatShowAViolationWhichTheLinesHide) {
  Ok(0, "write", "5", "5", 10);
  Ok(0, "read", "nil", "5", 30);
  Ok(1, "write", "6", "6", 20);
  EXPECT_EQ(Check(), 2);
  EXPECT_THAT(output_, HasSubstr("is valid with --order lines, and invalid with --order time"));
  EXPECT_EQ(Check("--order lines"), 0);
  EXPECT_EQ(Check("--order time"), 1);
}

TEST_F(Contradiction, LinesThatShowAViolationWhichTheTimesDeny) {
  Ok(0, "read", "nil", "5", 10);
  Ok(0, "read", "nil", "5", 30);
  Ok(1, "write", "5", "5", 11);  // begins at the time when the first read ends
  EXPECT_EQ(Check(), 2);
  EXPECT_EQ(Check("--order lines"), 1);
  const std::string witness = directory_ / "order", history = directory_ / "h.edn";
  EXPECT_EQ(Check("--order time --witness " + witness), 0);
  EXPECT_EQ(RunCleave("verify --order time " + history + " " + witness).exit_code, 0);
}

TEST_F(Contradiction, TimesThatDoNotChangeTheVerdictCauseNoDoubt) {
  Ok(0, "write", "5", "5", 10);
  Ok(0, "read", "nil", "5", 30);
  Ok(1, "read", "nil", "5", 20);
  EXPECT_EQ(Check(), 0);
  Ok(1, "read", "nil", "9", 25);
  EXPECT_EQ(Check(), 1);
}

TEST_F(Contradiction, ATransactionThatCompletesWithOtherMicroOperations) {
  for (const char* done : {"[]", "[[:append 2 8]]", "[[:r 1 [7]]]"}) {
    text_.clear();
    Ok(0, "txn", "[[:append 1 7]]", "[[:append 1 7]]");
    Ok(0, "txn", "[[:append 1 8]]", done);
    Ok(0, "txn", "[[:r 1 nil]]", "[[:r 1 [7]]]");
    EXPECT_EQ(Check(), 2) << done;
    EXPECT_THAT(output_, HasSubstr("--trust completion (event 2 invokes txn"));
    EXPECT_EQ(Check("--trust completion"), 0) << done;
    EXPECT_EQ(Check("--trust invocation"), 1) << done;
  }
  Ok(0, "txn", "[[:r 1 nil]]", "[[:r 1 [7 99]]]");
  EXPECT_EQ(Check(), 1) << "both readings have this violation";
}

TEST_F(Contradiction, AnUpdateThatCompletesWithAnotherValue) {
  for (const auto& [f, read] : {std::pair{"write", "5"}, {"add", "[5]"}}) {
    text_.clear();
    Ok(0, f, "5", "6");
    Ok(0, "read", "nil", read);
    EXPECT_EQ(Check(), 2) << f;
    EXPECT_EQ(Check("--trust invocation"), 0) << f;
    EXPECT_EQ(Check("--trust completion"), 1) << f;
  }
}

TEST_F(Contradiction, AnAcknowledgementIsNone) {
  for (const char* done : {"nil", "true", "\"OK\"", "{:revision 3}"}) Ok(0, "write", ":a", done);
  Ok(0, "read", "nil", ":a");
  EXPECT_EQ(Check(), 0) << output_;
}

TEST_F(Contradiction, AWriteMayCompleteWithTheStoredValue) {
  Ok(0, "write", ":a", "{:a 1}");
  Ok(0, "cas", "[{:a 1} :b]", "[{:a 1} {:b 2}]");
  Ok(1, "read", "nil", "{:b 2}");
  EXPECT_EQ(Check(), 0);
  EXPECT_THAT(output_, HasSubstr("as in Knossos"));
  EXPECT_EQ(Check("--trust invocation --model cas-register"), 1);
  Event(2, "invoke", "write", ":c");
  const std::string before = text_;
  Ok(1, "read", "nil", "{:a 1}");
  EXPECT_EQ(Check(), 1) << "a stale read";
  text_ = before;
  Ok(1, "read", "nil", "{:c 3}");
  EXPECT_EQ(Check(), 2) << "the write without a completion may have stored this";
}

TEST_F(Contradiction, WithoutInvocationsRealTimeIsNotInvented) {
  Event(0, "ok", "txn", "[[:append 1 7] [:r 2 nil]]");
  Event(1, "ok", "txn", "[[:r 1 nil]]");
  Event(0, "ok", "txn", "[[:r 1 [7]]]");
  EXPECT_EQ(Check(), 2);
  EXPECT_EQ(Check("--order lines"), 1);
  EXPECT_EQ(Check("-c serializable"), 0);
  Event(2, "ok", "txn", "[[:append 2 8] [:r 1 nil]]");
  EXPECT_EQ(Check(), 1) << "a write skew";
}

}  // namespace
}  // namespace cleave
