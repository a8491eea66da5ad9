// Which exits and which lines of a log are crashes.
#include "harness/run/nodes/crash_watch.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "harness/run/faults/call_traps.h"
#include "harness/run/memory_test.h"
#include "harness/run/nodes/nodes.h"

namespace cleave {
namespace {

class CrashWatchTest : public testing::Test, protected MemoryNemesis {
 protected:
  std::vector<Excuse> ExcusesOf(const std::string&) const override { return excuses_; }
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
  std::vector<Excuse> excuses_;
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

TEST_F(CrashWatchTest, CleavesNoteOnInterruptedCallsIsNoLogOfTheServer) {
  Print("a signal\n", kInterruptedCallsFile);
  EXPECT_THAT(EndOfNewestLog(node_), testing::StartsWith("It wrote no log"));
}

TEST_F(CrashWatchTest, AnEintrIsCleavesOnlyIfASignalEndedAHeldCallOfThisStart) {
  const std::string words = "InterruptedError: [Errno 4] Interrupted system call\n";
  const auto after_interruption = [&](ServerExit exit, const std::string& last) {
    watch_.Starts(node_, program_);
    Print("a signal\n", kInterruptedCallsFile);
    Print(last);
    watch_.Ended(node_, exit, false);
    return events_.back().value("cause", "");
  };
  EXPECT_EQ(after_interruption({.code = 1}, words), "interrupted");
  EXPECT_EQ(after_interruption({.code = 1}, "KeyError: 7\n"), "crash");
  EXPECT_EQ(after_interruption({.signal = SIGSEGV}, words), "crash");
  EXPECT_EQ(Cause({.code = 1}, false, words), "crash");
}

TEST_F(CrashWatchTest, TheQuoteHasACauseThatStandsBeforeALongStack) {
  for (const auto& [cause, frame] : {std::pair("panic: bad index", "main.step()\n\tstep.go:1\n"),
                                     {"java.io.EOFException", "\tat Log.read(Log.java:1)\n"}}) {
    std::string words = std::string("\x1b[0;31m") + cause + "\x1b[0m\n";
    for (int i = 0; i < 9000; ++i) words += frame;
    Cause({.code = 2}, false, words);
    EXPECT_THAT(events_.back().value("log", ""), testing::StartsWith(std::string(cause) + "\n"));
  }
}

TEST_F(CrashWatchTest, OnlyCrashesInARowShowThatAServerDiesAtEveryStart) {
  for (const bool asked : {false, false, true, false, false, false, false, false}) {
    Cause({.code = 1}, asked);
    EXPECT_EQ(watch_.CrashedAtStart(node_), !asked);
    EXPECT_FALSE(watch_.DiesAtEveryStart(node_, {}));
  }
  Cause({.code = 1});
  EXPECT_TRUE(watch_.DiesAtEveryStart(node_, {}));
  EXPECT_FALSE(watch_.DiesAtEveryStart(node_, std::chrono::hours(1)));
  watch_.ForgetCrashes();
  EXPECT_FALSE(watch_.DiesAtEveryStart(node_, {}));
}

TEST_F(CrashWatchTest, AServerThatHasServedDidNotCrashAtItsStart) {
  // Without an invocation, the answer is a late one of the server before.
  for (const EventType first : {EventType::kFail, EventType::kInvoke}) {
    watch_.Starts(node_, program_);
    Event event;
    event.node = "n1";
    for (const EventType type : {first, EventType::kOk}) {
      event.type = type;
      watch_.TakeOperation(node_, event);
    }
    watch_.Ended(node_, {.code = 1}, false);
    EXPECT_EQ(watch_.CrashedAtStart(node_), first != EventType::kInvoke);
  }
}

TEST_F(CrashWatchTest, AnExitByDesignMatchesInEveryMemberAndInThisStartsLog) {
  program_.exits = {{.code = 7, .log = "lease"}};
  EXPECT_EQ(Cause({.code = 7}, false, "lost the lease\n"), "design");
  EXPECT_EQ(Cause({.code = 8}, false, "lost the lease\n"), "crash");
  EXPECT_EQ(Cause({.code = 7}, false, "oops\n"), "crash");
}

TEST_F(CrashWatchTest, AFaultExplainsTheServerThatItStruckAndNotTheNext) {
  watch_.Starts(node_, program_);
  excuses_ = {{"disk-full"}};
  watch_.NoteFaults();
  excuses_.clear();
  watch_.Ended(node_, {.signal = SIGABRT}, false);
  EXPECT_EQ(events_.at(0).value("cause", ""), "fault");
  EXPECT_EQ(Cause({.signal = SIGABRT}), "crash");
}

TEST_F(CrashWatchTest, AnExcusedExitKeepsTheEndOfALongLine) {
  excuses_ = {{"disk-full", ExitKind::kAborted}};
  const std::string line = "panic: write /" + std::string(900, 'x') + ": no space left on device";
  EXPECT_EQ(Cause({.code = 2}, false, line + "\n"), "fault");
  EXPECT_EQ(events_.back().value("log", ""), line.substr(0, 300));
  EXPECT_EQ(events_.back().value("whole-log", ""), line);
}

TEST_F(CrashWatchTest, ABadDiskExcusesAnOrderlyExitButNoMemoryError) {
  excuses_ = {{"disk-full", ExitKind::kAborted}};
  EXPECT_EQ(Cause({.code = 2}, false, "panic: no space left on device\n"), "fault");
  EXPECT_EQ(Cause({.signal = SIGABRT}, false, "PANIC: could not write\n"), "fault");
  EXPECT_EQ(Cause({.signal = SIGBUS}), "fault");
  EXPECT_EQ(Cause({.code = 1}, false, "query: runtime error: disk is full\n"), "fault");
  EXPECT_EQ(Cause({.signal = SIGSEGV}), "crash");
  EXPECT_EQ(Cause({.code = 128 + SIGSEGV}), "crash");
  const std::string jvm = "# A fatal error has been detected by the Java Runtime Environment:\n#\n";
  EXPECT_EQ(Cause({.signal = SIGABRT}, false, jvm + "#  SIGBUS (0x7) at pc=0x1\n"), "fault");
  EXPECT_EQ(Cause({.signal = SIGABRT}, false, jvm + "#  SIGSEGV (0xb) at pc=0x1\n"), "crash");
  for (const char* report :
       {"panic: runtime error: invalid memory address or nil pointer dereference\n",
        "==7==ERROR: AddressSanitizer: heap-use-after-free\n", "free(): invalid pointer\n",
        "wal.cc:12:7: runtime error: load of null pointer\n", "mysqld got signal 11 ;\n"}) {
    EXPECT_EQ(Cause({.code = 2}, false, report + std::string(100'000, '\n')), "crash") << report;
  }
  excuses_ = {{"damage", ExitKind::kMemoryError}};
  EXPECT_EQ(Cause({.signal = SIGSEGV}), "fault");
}

TEST_F(CrashWatchTest, AMemoryErrorIsACrashEvenIfTheServerLivesOn) {
  excuses_ = {{"disk-full", ExitKind::kAborted}};
  program_.failures = {"PANIC", "was terminated by signal"};
  const std::string panic = "PANIC: no space\nit was terminated by signal 6: Aborted\n";
  EXPECT_EQ(Cause({.code = 0}, true, panic), "fault");
  EXPECT_EQ(Cause({.code = 0}, true, panic + "was terminated by signal 11: Segmentation fault\n"),
            "crash");
  EXPECT_EQ(Cause({.code = 0}, true, "WARNING: ThreadSanitizer: data race\n"), "crash");
  EXPECT_EQ(Cause({.code = 0}, true, "will catch a Segmentation fault\n"), "");
}

TEST_F(CrashWatchTest, AMemoryErrorThatTheTargetDeclaresIsByDesign) {
  program_.exits = {{.log = "in defragment"}};
  EXPECT_EQ(Cause({.code = 2}, false, "panic: runtime error: nil\nin defragment\n"), "design");
  EXPECT_EQ(events_.size(), 1u);
}

TEST_F(CrashWatchTest, ACommandExcusesOnlyAServerThatWasToldToStop) {
  excuses_ = {{"command", ExitKind::kStopped}};
  EXPECT_EQ(Cause({.signal = SIGKILL}), "fault");
  EXPECT_EQ(Cause({.signal = SIGTERM}), "fault");
  EXPECT_EQ(Cause({.code = 128 + SIGTERM}), "fault");
  EXPECT_EQ(Cause({.code = 0}), "fault");
  EXPECT_EQ(Cause({.code = 1}), "crash");
  EXPECT_EQ(Cause({.signal = SIGABRT}), "crash");
}

TEST_F(CrashWatchTest, AnExcuseThatDoesNotLingerEndsAtOnce) {
  excuses_ = {{"command", ExitKind::kError, false}};
  EXPECT_EQ(Cause({.code = 1}), "fault");
  watch_.Starts(node_, program_);
  excuses_.clear();
  watch_.Ended(node_, {.code = 1}, false);
  EXPECT_EQ(events_.back().value("cause", ""), "crash");
}

TEST_F(CrashWatchTest, ASignalToAServerInItsCrashHandlerMakesNoSecondCrash) {
  excuses_ = {{"disk-errors", ExitKind::kAborted}};
  const std::string abort = "crashed by signal: 6\n", segv = "crashed by signal: 11\n";
  EXPECT_EQ(Cause({.signal = SIGSEGV}, true, abort + segv), "fault");
  EXPECT_EQ(Cause({.signal = SIGSEGV}, false, abort + segv), "crash");
  EXPECT_EQ(Cause({.signal = SIGSEGV}, true, segv + abort), "crash");
}

TEST_F(CrashWatchTest, AMemoryErrorOfAWorkerIsOneCrash) {
  const auto causes = [this](const std::string& backtrace, ServerExit exit, bool asked) {
    events_.clear();
    watch_.Starts(node_, program_);
    Print("crash of /bin/store\t" + backtrace + "\n", kBacktracesFile);
    watch_.Ended(node_, exit, asked);
    std::string all;
    for (const Json& event : events_) all += event.value("cause", "");
    return all;
  };
  EXPECT_EQ(causes("11\tworker", {.code = 0}, true), "crash");
  EXPECT_EQ(causes("6\tworker", {.code = 0}, true), "");
  EXPECT_EQ(causes("11\tworker", {.code = 128 + SIGSEGV}, false), "crash");  // behind a script
  program_.exits = {{.signal = SIGSEGV}};
  EXPECT_EQ(causes("11\tworker", {.code = 0}, true), "design");
  excuses_ = {{"damage", ExitKind::kMemoryError}};
  EXPECT_EQ(causes("11\tworker", {.code = 0}, true), "fault");
}

TEST_F(CrashWatchTest, ALogIsFollowedAcrossEveryKindOfRotation) {
  namespace fs = std::filesystem;
  program_.failures = {"panic:"};
  const fs::path log = folder_ / "own.log";
  const std::vector<std::function<void()>> rotations = {
      [&] { fs::rename(log, folder_ / "own.log.1"); },
      [&] { fs::remove(log); },
      [&] {
        fs::copy_file(log, folder_ / "own.log.2");
        fs::resize_file(log, 0);
      },
      [&] { std::ofstream(log) << std::string(2'000, '.') << "\npanic: new\n"; }};
  for (size_t i = 0; i < rotations.size(); ++i) {
    events_.clear();
    std::ofstream(log) << "panic: of start " << i << "\n";
    watch_.Starts(node_, program_);
    Print("panic: new\n", "own.log");
    rotations[i]();
    Print(std::string(1'000, '-') + "\n", "own.log");
    watch_.Ended(node_, {.code = 0}, true);
    ASSERT_EQ(events_.size(), 1u) << i;
    EXPECT_THAT(events_[0].value("log", ""), testing::StartsWith("panic: new")) << i;
  }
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
