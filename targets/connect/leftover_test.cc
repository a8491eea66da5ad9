// Tests which names are a run's, and when its owner counts as dead.
#include "targets/connect/leftover.h"

#include <gtest/gtest.h>

#include "harness/base/json.h"

namespace cleave {
namespace {

using OwnerLife = OwnerState::Life;

OwnerLife LifeOfChangedOwner(const Json& change, int64_t time_limit, int hours_later) {
  Json owner = ParseJson(OwnerRecord(time_limit));
  owner.update(change);
  const auto now = std::chrono::system_clock::now() + std::chrono::hours(hours_later);
  return StateOfOwner(DumpJson(owner), now).life;
}

TEST(Leftovers, OnlyKeysBelowThePrefixAndAWholeNameAreOurs) {
  const std::string scope = "cleave_20270105_3fa94c01be77";
  std::vector<Leftover> found;
  AddLeftoverKeys("p:",
                  {scope + "/k", "p:" + scope, "p:" + scope + "0/k", "p:cleave_2027/k",
                   "p:", "p:cleave_20270105_3FA94C01BE77/k", "p:copy/" + scope + "/k"},
                  &found);
  EXPECT_TRUE(found.empty());
  AddLeftoverKeys("p:", {"p:" + scope + "/", "p:" + scope + "/k"}, &found);
  ASSERT_EQ(found.size(), 1U);
  EXPECT_EQ(found[0].scope, scope);
}

TEST(Leftovers, AProcessOfThisMachineLivesBeyondItsTimeLimit) {
  EXPECT_EQ(LifeOfChangedOwner(Json::object(), 1, 1000), OwnerLife::kAlive);
}

TEST(Leftovers, AnotherProcessWithTheSameNumberIsNotTheOwner) {
  EXPECT_EQ(LifeOfChangedOwner({{"birth", "0"}}, 0, 0), OwnerLife::kDead);
}

TEST(Leftovers, ARunElsewhereIsDeadOnlyLongAfterItsTimeLimit) {
  constexpr int64_t kFiveHours = 5 * 3600 * int64_t{1'000'000'000};
  for (const char* differs : {"host", "space"}) {
    const Json elsewhere = {{differs, "another"}, {"birth", "0"}};
    EXPECT_EQ(LifeOfChangedOwner(elsewhere, kFiveHours, 6), OwnerLife::kUnknown);
    EXPECT_EQ(LifeOfChangedOwner(elsewhere, kFiveHours, 8), OwnerLife::kDead);
    EXPECT_EQ(LifeOfChangedOwner(elsewhere, 0, 1000), OwnerLife::kUnknown);
  }
}

TEST(Leftovers, ARecordThatMakesNoSenseProvesNothing) {
  for (const char* record : {"", "true", "{", R"({"version": 1})"}) {
    EXPECT_EQ(StateOfOwner(record, std::chrono::system_clock::now()).life, OwnerLife::kUnknown);
  }
  EXPECT_EQ(LifeOfChangedOwner({{"version", 2}, {"birth", "0"}}, 0, 0), OwnerLife::kUnknown);
}

}  // namespace
}  // namespace cleave
