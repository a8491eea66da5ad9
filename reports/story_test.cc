// Tests that log lines get their times, and stand between the faults and accused operations.
#include "reports/story.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "harness/base/temporary_directory_test.h"
#include "harness/run/record/log_times.h"
#include "reports/facts.h"
#include "reports/testing/sample_run.h"
#include "reports/timed_lines.h"

namespace cleave {
namespace {

class TimedLog : public ::testing::Test {
 protected:
  TimedLog() {
    std::filesystem::create_directories(run_.path() / "nodes/n1");
    run_.Write("nodes/n1/a.log", "one\ntwo\n<three>\n");
  }
  void Grew(const std::vector<std::pair<int64_t, int>>& sizes) {
    std::string text = "version 1\n";
    for (const auto& [ms, size] : sizes) {
      text += std::to_string(ms) + "\t" + std::to_string(size) + "\tn1/a.log\n";
    }
    run_.Write(kLogTimesFile, text);
  }
  std::string Read(size_t most = 9) {
    std::string text;
    for (const auto& line : ReadTimedLines(run_.path(), 0, INT64_MAX, {29'000'000}, most, &cut_)) {
      text += std::to_string(line.time / 1'000'000) + " " + line.text + ";";
    }
    return text;
  }

  TemporaryDirectory run_;
  bool cut_ = false;
};

TEST_F(TimedLog, ALineHasTheTimeOfItsFirstByte) {
  Grew({{10, 5}, {20, 8}, {30, 16}});
  EXPECT_EQ(Read(), "10 one;10 two;30 <three>;");
  EXPECT_FALSE(cut_);
}

TEST_F(TimedLog, TheLinesNearestToTheMomentsStay) {
  Grew({{10, 4}, {20, 8}, {30, 16}});
  EXPECT_EQ(Read(2), "20 two;30 <three>;");
  EXPECT_TRUE(cut_);
}

TEST_F(TimedLog, ARotatedOrTrimmedLogGetsNoWrongTimes) {
  Grew({{10, 900}, {20, 4}});
  EXPECT_EQ(Read(), "20 one;");
  Grew({{10, 4}, {20, 900}});
  EXPECT_EQ(Read(), "");
}

TEST_F(TimedLog, TheWatcherSeesWhatWasWrittenBeforeItsEnd) {
  WatchLogTimes(run_.path());
  EXPECT_THAT(Read(), ::testing::EndsWith(" <three>;"));
}

TEST_F(TimedLog, LinesStandAroundTheAccusedOperation) {
  const SampleRun run = MakeSampleRun({.operations = 2000, .verdict = "invalid"});
  const Json& anomaly = *AnomaliesOf(run.results).at(0).anomaly;
  int64_t ms = INT64_MAX;
  for (const StoryEvent& event : AccusedEvents(run.history, anomaly)) {
    ms = std::min(ms, event.time / 1'000'000);
  }
  Grew({{ms - 1, 8}, {ms + 1, 16}});
  const std::string html =
      StoryHtml(StoryOf({run_.path(), run.history, run.test, run.schedule, run.results}, anomaly));
  EXPECT_THAT(html, ::testing::ContainsRegex("<code>two<.*<b>1</b>.*<code>&lt;three&gt;"));
}

}  // namespace
}  // namespace cleave
