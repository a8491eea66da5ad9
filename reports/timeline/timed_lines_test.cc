// Tests that log lines get their levels and their true times, and stand between Cleave's events.
#include "reports/timeline/timed_lines.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "harness/base/temporary_directory_test.h"
#include "harness/history/notation.h"
#include "harness/record/log_times.h"

namespace cleave {
namespace {

TEST(LogLine, CommonFormsGiveTheirTimeLevelAndMessage) {
  using enum LineKind;
  const std::tuple<const char*, std::optional<LineKind>, const char*> lines[] = {
      {R"({"level":"warn","ts":"2026-01-31T09:30:01.25Z","msg":"slow","id":[7]})", kWarning,
       "slow  id=[7]"},
      {R"({"t":{"$date":"2026-01-31T09:30:01.250+00:00"},"s":"E","msg":"bad"})", kError, "bad"},
      {R"({"ts":1769851801.25,"message":"up"})", std::nullopt, "up"},
      {"2026-01-31 09:30:01.250 UTC [26] FATAL:  no", kError, "[26] FATAL:  no"},
      {"2026-01-31  9:30:01.25 0 [Note] no ERROR", kInfo, "0 [Note] no ERROR"},
      {"2:M 31 Jan 2026 09:30:01.250 # lost", kWarning, "2:M # lost"},
      {"[12] 2026/01/31 09:30:01.250000 [WRN] lost", kWarning, "[12] [WRN] lost"},
      {"E0131 09:30:01.250000 a.go:1] no", kError, "E0131 a.go:1] no"},
      {"[2026-01-31 09:30:01,250] an error", std::nullopt, "an error"}};
  for (const auto& [text, level, message] : lines) {
    const ParsedLogLine line = ParseLogLine(text);
    EXPECT_EQ(line.stamp, (9 * 3600 + 30 * 60 + 1) * 1'000'000'000LL + 250'000'000) << text;
    EXPECT_EQ(line.level, level) << text;
    EXPECT_EQ(line.text, message);
  }
  EXPECT_EQ(ParseLogLine("{\"torn\":").text, "{\"torn\":");
}

class TimedLog : public ::testing::Test {
 protected:
  TimedLog() { run_.Write("harness.log", "2026-01-31T23:59:59.000Z phase setup\n"); }

  /// Appends to a node's log, which Cleave sees at this time; never if it is negative.
  void Log(int64_t seen_ms, const std::string& node, const std::string& text) {
    std::filesystem::create_directories(run_.path() / "nodes" / node);
    run_.Write("nodes/" + node + "/a.log", logs_[node] += text + "\n");
    if (seen_ms < 0) return;
    times_ += std::to_string(seen_ms) + "\t" + std::to_string(logs_[node].size()) + "\t" + node;
    run_.Write(kLogTimesFile, times_ += "/a.log\n");
  }
  TimedLines Timed(const std::string& notation = "+9000ms | p0: w1 ok", uint64_t bytes = 9999) {
    return ReadTimedLines(
        {run_.path(), ParseNotation(notation), TestRecord(), {}, Judgement::None()}, bytes);
  }
  static std::string Text(const TimedLines& timed) {
    std::string text;
    for (const TimedLine& line : timed.lines) {
      if (!line.file.empty()) text += std::to_string(line.time / 1'000'000) + " " + line.text + ";";
    }
    return text;
  }
  /// n1's clock is wrong from 2 s to 6 s.
  static std::string Skewed(const std::string& change) {
    return "+2000ms | nemesis: info start-clock {\"nodes\":[\"n1\"]," + change +
           "} | +3999ms | nemesis: info stop-clock {} | +3000ms | p0: w1 ok";
  }

  TemporaryDirectory run_;
  std::map<std::string, std::string> logs_;
  std::string times_ = "version 1\n";
};

TEST_F(TimedLog, ACauseComesBeforeItsEffectAlthoughBothWereSeenAtOnce) {
  Log(1020, "n1", "00:00:00.009 follows");
  Log(1020, "n3", "23:59:59.998 asks\n  its trace");
  EXPECT_EQ(Text(Timed()), "998 asks;998   its trace;1009 follows;");
}

TEST_F(TimedLog, WithoutAPlausibleStampALineHasTheTimeAtWhichItWasSeen) {
  Log(10, "n1", "none");
  Log(1400, "n1", "00:00:00 coarse");
  Log(1500, "n1", "00:00:07.000 future");
  Log(-1, "n2", "unknown");
  EXPECT_EQ(Text(Timed()), "10 none;1400 coarse;1500 future;");
}

TEST_F(TimedLog, ATimeZoneAndALateFlushDoNotMoveALine) {
  Log(4000, "n1", "05:29:59.100 east");
  Log(4000, "n2", "15:59:59.200 west");
  EXPECT_EQ(Text(Timed()), "100 east;200 west;");
}

TEST_F(TimedLog, InjectedSkewIsTakenOut) {
  Log(1520, "n1", "00:00:00.500 before");
  Log(3520, "n1", "00:00:00.500 during");
  Log(3520, "n2", "00:00:02.400 other");
  Log(7020, "n1", "00:00:06.000 after");
  const char* right = "1500 before;3400 other;3500 during;7000 after;";
  EXPECT_EQ(Text(Timed(Skewed(R"("change":"backwards","ms":2000)"))), right);
  logs_["n1"].replace(20, 12, "00:03:02.500");
  Log(-1, "n1", "");
  EXPECT_EQ(Text(Timed(Skewed(R"("change":"jump","ms":180000)"))), right);
  logs_["n1"].replace(20, 12, "00:00:01.750");
  Log(-1, "n1", "");
  EXPECT_EQ(Text(Timed(Skewed(R"("change":"drift","ppm":-500000)"))), right);
}

TEST_F(TimedLog, ATrimmedLogGetsNoWrongTimes) {
  Log(10, "n1", "a long first line");
  Log(20, "n1", "two\n23:59:59.015 three");
  run_.Write("nodes/n1/a.log", "two\n23:59:59.015 three\n");
  EXPECT_EQ(Text(Timed()), "15 three;");
}

TEST_F(TimedLog, OfTooManyLinesTheWarningsTheLeadersAndTheNearestStay) {
  int64_t ms = 0;
  for (const char* text : {"a", "WARN b", "stepped down", "d", "e"}) Log(ms += 10, "n1", text);
  TimedLines timed = Timed();
  EXPECT_FALSE(timed.cut);
  KeepNearFocus(3, &timed);
  EXPECT_EQ(Text(timed), "20 WARN b;30 stepped down;50 e;");
  EXPECT_TRUE(timed.cut);
  EXPECT_EQ(Text(Timed("+99ms | p0: w1 ok", 8)), "40 d;50 e;");
}

TEST_F(TimedLog, TheWatcherSeesWhatWasWrittenBeforeItsEnd) {
  Log(-1, "n1", "last");
  WatchLogTimes(run_.path(), run_.path() / "nodes");
  EXPECT_THAT(Text(Timed()), ::testing::EndsWith(" last;"));
}

}  // namespace
}  // namespace cleave
