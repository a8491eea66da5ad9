// Tests the levels and messages of the formats that servers in Go, Rust, C++ and JavaScript use.
#include "harness/record/log_line.h"

#include <gtest/gtest.h>

namespace cleave {
namespace {

TEST(LogFormats, AnErrorIsAnErrorAndLosesOnlyItsTime) {
  const std::pair<const char*, const char*> lines[] = {
      {"E20260131 09:30:01.250000 7 a.cc:1] glog", "E20260131 7 a.cc:1] glog"},
      {"E260131 09:30:01.250000 7 kv/a.go:1  CockroachDB", "E260131 7 kv/a.go:1  CockroachDB"},
      {"[2026-01-31T09:30:01.250000+00:00][E][a.cc:1] Kvrocks", "[E][a.cc:1] Kvrocks"},
      {"2026.01.31 09:30:01.250000 [ 7 ] {} <Error> Raft: no", "[ 7 ] {} <Error> Raft: no"},
      {"\33[2m2026-01-31T09:30:01.250Z\33[0m \33[31mERROR\33[0m tracing", "ERROR tracing"},
      {R"({"level":50,"time":1769851801250,"msg":"pino"})", "pino"},
      {"[2026/01/31 09:30:01.250 +00:00] [ERROR] [TiDB]", "[ERROR] [TiDB]"},
      {"time=2026-01-31T09:30:01.250Z level=ERROR msg=slog", "level=ERROR msg=slog"},
      {R"(time="2026-01-31T09:30:01.25Z" level=error msg=logrus)", "level=error msg=logrus"},
      {"level=error ts=2026-01-31T09:30:01.25Z msg=kit", "level=error msg=kit"},
      {"2026-01-31T09:30:01.250+0000\terror\ta.go:1\tzap", "error\ta.go:1\tzap"}};
  for (const auto& [text, message] : lines) {
    const ParsedLogLine line = ParseLogLine(text);
    EXPECT_EQ(line.stamp, (9 * 3600 + 30 * 60 + 1) * 1'000'000'000LL + 250'000'000) << text;
    EXPECT_EQ(line.level, LineKind::kError) << text;
    EXPECT_EQ(line.text, message);
  }
}

TEST(LogFormats, ATimeInAMessageStaysThereAndIsNoStamp) {
  for (const char* text : {"lease of n2 expires at 12:30:00 unless renewed", "deadline=12:30:00",
                           "INFO valid until 2026-01-31 12:30:00", "NEXT RUN 12:30:00.500"}) {
    EXPECT_EQ(ParseLogLine(text).text, text);
    EXPECT_EQ(ParseLogLine(text).stamp, std::nullopt) << text;
  }
  const char* named = "store 2026-01-31 00:00:01.5 ready";
  EXPECT_EQ(ParseLogLine(named).text, named);
  EXPECT_EQ(ParseLogLine(named).stamp, 1'500'000'000);
}

TEST(LogFormats, OtherLevelsAndPlainWordsAreNoErrors) {
  EXPECT_EQ(ParseLogLine(R"({"level":30,"msg":"error"})").level, LineKind::kInfo);
  EXPECT_EQ(ParseLogLine(R"({"level":40,"msg":"slow"})").level, LineKind::kWarning);
  EXPECT_EQ(ParseLogLine("[ 7 ] {} <Information> ERROR count is 0").level, LineKind::kInfo);
  EXPECT_EQ(ParseLogLine("[W][a.cc:1] slow").level, LineKind::kWarning);
  for (const char* text : {"no error\tso far", "plan E is a[e]", "E12345 items", "\33["}) {
    EXPECT_EQ(ParseLogLine(text).level, std::nullopt) << text;
  }
}

}  // namespace
}  // namespace cleave
