// Tests which nights of a history its trend reads.
#include "harness/commands/cli/suites/night_history.h"

#include <gmock/gmock.h>

#include "harness/base/read_file.h"
#include "harness/base/temporary_directory_test.h"
#include "harness/commands/suite/history_folder.h"
#include "harness/commands/suite/results/changes.h"
#include "harness/commands/suite/results/sample_night_test.h"

namespace cleave {
namespace {

TEST(NightHistory, ATrendOfTheLastNightsStillHasAnOlderOpenFinding) {
  const TemporaryDirectory history;
  PastOfTests past;
  for (int day = 10; day < 30; ++day) {
    Night night = SampleNight({"p", day == 10 ? "f" : "u"});
    night.started = "2026-11-" + std::to_string(day) + "T01:17:00.000Z";
    night.past = past;
    past = PastAfter(night);
    // The names of downloaded folders say nothing about their order.
    NightDirectory(history / ("job" + std::to_string(day * 7 % 31))).Save(night);
  }
  EXPECT_EQ(LastReadableNight(history.path(), "sample")->started, "2026-11-29T01:17:00.000Z");
  const std::filesystem::path page = history / "trend.html";
  EXPECT_EQ(WriteTrend(NightsIn(history.path()), page), 20U);
  EXPECT_EQ(WriteTrend(NightsIn(history.path()), page, /*most_runs=*/24), 12U);
  EXPECT_EQ(WriteTrend(NightsIn(history.path()), page, /*most_runs=*/1), 8U);
  EXPECT_THAT(ContentOfFile(page),
              testing::AllOf(testing::HasSubstr("leaves out 12 older suite runs"),
                             testing::HasSubstr("1 finding is open")));
}

}  // namespace
}  // namespace cleave
