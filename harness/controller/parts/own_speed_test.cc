// Tests when Cleave blames its own speed.
#include "harness/controller/parts/own_speed.h"

#include <gmock/gmock.h>

namespace cleave {
namespace {

using testing::HasSubstr;
using testing::Not;

TEST(OwnSpeed, OnlyAMissedRateWithoutIdleTimeIsBlamedOnCleave) {
  const ClientsPace busy = {10, 9.8, 30'000}, waits_for_store = {10, 4, 30'000};
  EXPECT_THAT(NoteOnRate(busy, 5000, false),
              HasSubstr("--rate 5000: it was never idle, and sent 3,000"));
  EXPECT_THAT(NoteOnRate(busy, 5000, false), HasSubstr("CLEAVE_OPTIMISE=1"));
  EXPECT_THAT(NoteOnRate(busy, 5000, true),
              testing::AllOf(HasSubstr("too slow"), Not(HasSubstr("OPTIMISE"))));
  EXPECT_THAT(NoteOnRate(busy, 0, false), HasSubstr("CLEAVE_OPTIMISE=1"));
  EXPECT_EQ(NoteOnRate(busy, 0, true), "");
  EXPECT_EQ(NoteOnRate(busy, 3000, false), "");
  EXPECT_EQ(NoteOnRate(waits_for_store, 5000, false), "");
  EXPECT_EQ(NoteOnRate({}, 5000, false), "");
}

TEST(OwnSpeed, ACheckThatRanOutOfTimeNamesTheFasterBuild) {
  const std::chrono::seconds limit(60);
  EXPECT_THAT(NoteOnSlowCheck(Verdict::kUnknown, limit, limit, false),
              HasSubstr("CLEAVE_OPTIMISE=1"));
  EXPECT_EQ(NoteOnSlowCheck(Verdict::kUnknown, limit, limit, true), "");
  EXPECT_EQ(NoteOnSlowCheck(Verdict::kUnknown, limit / 2, limit, false), "");
  EXPECT_EQ(NoteOnSlowCheck(Verdict::kValid, limit, limit, false), "");
}

}  // namespace
}  // namespace cleave
