// Tests the table of a bucket's promises on a stored night.
#include "harness/commands/suite/results/promise_table.h"

#include <gtest/gtest.h>

#include "harness/commands/suite/results/sample_night_test.h"

namespace cleave {
namespace {

TEST(PromiseTable, ANightThatNamesAnOtherTestKeepsItsBreach) {
  Night night = SampleNight({"p", "f"});
  night.tests[0].name = night.runs[0].test = "read-after-write";
  night.tests[1].name = night.runs[1].test = "durability";
  night.runs[1].first.anomalies = {{"stale-read", "stale-read", "A GET was stale."}};
  night.runs[1].first.anomalies[0].check = "read-after-write";
  night.promises = {{"read-after-write", "", "read-after-write"}, {"durability", "", "read-back"}};
  Json stored = ToJson(night);
  stored["promises"][0]["other_test"] = "durability";
  stored["promises"][1]["other_test"] = "";

  Night read = NightFromJson(stored);
  for (const NightRun& run : night.runs) read.runs.push_back(NightRunFromJson(ToJson(run)));
  const PromiseResult first = PromisesOfNight(read).at(0);
  EXPECT_EQ(first.state, PromiseState::kBroken);
  EXPECT_EQ(first.run, &read.runs[1]);
}

}  // namespace
}  // namespace cleave
