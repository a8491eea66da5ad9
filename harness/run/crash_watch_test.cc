// Which exits and which lines of a log are crashes.
#include "harness/run/crash_watch.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "harness/run/memory_test.h"

namespace cleave {
namespace {

class CrashWatchTest : public testing::Test, protected MemoryNemesis {
 protected:
  std::string FatalFault(const std::string&) const override { return fault_; }
  void Print(const std::string& text, const char* log = "stdout.log") const {
    std::ofstream(folder_ / log, std::ios::app) << text;
  }
  /// The cause of an end after these last words; "" if nothing is recorded.
  std::string Cause(ServerExit exit, bool asked = false, const std::string& words = "") {
    events_.clear();
    watch_.Starts(node_, program_);
    Print(words);
    watch_.Ended(node_, exit, asked);
    return events_.empty() ? "" : events_.back().value("cause", "");
  }

  TemporaryDirectory folder_;
  MemoryNode node_{"n1", folder_.path()};
  MemoryTarget target_;
  Program program_;
  std::string fault_;
  std::vector<Json> events_;
  CrashWatch watch_{target_, this, [this](Json event) { events_.push_back(std::move(event)); }};
};

TEST_F(CrashWatchTest, EveryEndHasItsCause) {
  EXPECT_EQ(Cause({.code = 0}), "crash");
  EXPECT_EQ(Cause({.signal = SIGSEGV}), "crash");
  EXPECT_EQ(Cause({.signal = SIGSEGV}, true), "crash");
  EXPECT_EQ(Cause({.signal = SIGKILL}), "outside");
  EXPECT_EQ(Cause({.signal = SIGKILL}, true), "");
  EXPECT_EQ(Cause({.code = 143}, true), "");
  program_.server = false;
  EXPECT_EQ(Cause({.code = 1}), "");
}

TEST_F(CrashWatchTest, AnExitByDesignMatchesInEveryMemberAndInThisStartsLog) {
  program_.exits = {{.code = 7, .log = "lease"}};
  EXPECT_EQ(Cause({.code = 7}, false, "lost the lease\n"), "design");
  EXPECT_EQ(Cause({.code = 8}, false, "lost the lease\n"), "crash");
  EXPECT_EQ(Cause({.code = 7}, false, "oops\n"), "crash");
}

TEST_F(CrashWatchTest, AFaultExplainsTheServerThatItStruckAndNotTheNext) {
  watch_.Starts(node_, program_);
  fault_ = "disk-full";
  watch_.NoteFaults();
  fault_.clear();
  watch_.Ended(node_, {.signal = SIGABRT}, false);
  EXPECT_EQ(events_.at(0).value("cause", ""), "fault");
  EXPECT_EQ(Cause({.signal = SIGABRT}), "crash");
}

TEST_F(CrashWatchTest, AFailureIsFoundOnceEvenIfItsLineComesInParts) {
  program_.failures = {"panic:"};
  Print("panic: of an earlier start\n", "own.log");
  watch_.Starts(node_, program_);
  Print("panic: of the client\n", "client.log");
  Print("fine\npan", "own.log");
  watch_.ReadLogs();
  EXPECT_TRUE(events_.empty());
  Print("ic: first\npanic: second\n", "own.log");
  watch_.Ended(node_, {.code = 0}, true);
  ASSERT_EQ(events_.size(), 1u);
  EXPECT_EQ(events_[0].value("log", ""), "panic: first\npanic: second");
}

}  // namespace
}  // namespace cleave
