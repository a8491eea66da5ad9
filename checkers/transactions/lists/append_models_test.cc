// Checks list-append transactions against consistency models, with a history for each class of
// anomaly and for any two levels that it tells apart.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "checkers/testing/append_litmus.h"
#include "checkers/transactions/consistency_models.h"
#include "checkers/transactions/lists/append.h"
#include "harness/history/notation.h"

namespace cleave {
namespace {

using ::testing::Contains;
using ::testing::ElementsAre;
using ::testing::HasSubstr;

CheckResult AppendUnder(std::string_view notation, std::vector<std::string> models,
                        std::vector<std::string> anomalies = {}) {
  CheckOptions options;
  options.consistency_models = std::move(models);
  options.anomalies = std::move(anomalies);
  return CheckAppend(ParseNotation(notation), options);
}

std::string ListOf(const CheckResult& result, const char* name) {
  return ListNames(result.data[name].get<NameSet>());
}

TEST(AppendModels, EachClassIsFoundAndTellsItsLevelsApart) {
  for (const AppendLitmus& litmus : kAppendLitmus) {
    const CheckResult result = AppendUnder(litmus.history, {"strict-serializable"});
    NameSet names;
    for (const auto& [name, count] : result.data["anomalies"].items()) names.insert(name);
    EXPECT_EQ(ListNames(names), litmus.anomalies) << litmus.history << "\n" << result.reason;
    EXPECT_EQ(ListOf(result, "not"), litmus.ruled_out) << litmus.history;
    EXPECT_EQ(ListOf(result, "holds"), litmus.holds) << litmus.history << "\n" << result.reason;
  }
}

/// Some history violates each of these levels, but none that is weaker.
TEST(AppendModels, EachDecidedLevelIsTheWeakestViolatedBySomeHistory) {
  NameSet weakest;
  for (const AppendLitmus& litmus : kAppendLitmus) {
    const CheckResult result = AppendUnder(litmus.history, {"strict-serializable"});
    weakest.merge(result.data["not"].get<NameSet>());
  }
  for (const char* model :
       {"read-uncommitted", "read-committed", "cursor-stability", "consistent-view", "read-atomic",
        "update-atomic", "snapshot-isolation", "repeatable-read", "strong-session-read-uncommitted",
        "strong-session-read-committed", "strong-session-parallel-snapshot-isolation",
        "strong-session-snapshot-isolation", "strong-session-serializable",
        "strong-read-uncommitted", "strong-read-committed", "strong-snapshot-isolation",
        "strict-serializable"}) {
    EXPECT_THAT(weakest, Contains(model));
  }
}

/// Only the model that was asked for decides the verdict.
TEST(AppendModels, EachLevelIsInvalidExactlyIfItIsRuledOut) {
  for (const AppendLitmus& litmus : kAppendLitmus) {
    const CheckResult strict = AppendUnder(litmus.history, {"strict-serializable"});
    const NameSet weakest = strict.data["not"].get<NameSet>();
    const NameSet ruled_out = weakest.empty() ? weakest : StrongerModels(weakest);
    const NameSet holds = ImpliedModels(strict.data["holds"].get<NameSet>());
    for (const ConsistencyModel& model : ConsistencyModels()) {
      const CheckResult result = AppendUnder(litmus.history, {model.name});
      EXPECT_NE(result.verdict, Verdict::kUnknown) << model.name << ": " << litmus.history;
      if (!ruled_out.contains(model.name) && !holds.contains(model.name)) continue;
      const Verdict expected = holds.contains(model.name) ? Verdict::kValid : Verdict::kInvalid;
      EXPECT_EQ(result.verdict, expected) << model.name << ": " << litmus.history;
      EXPECT_EQ(result.anomaly_count > 0, expected == Verdict::kInvalid);
    }
  }
}

constexpr const char* kWriteSkew = "rxay1 ryax1 rxay1! ryax1! rx1ry1 rx1ry1!";

TEST(AppendModels, AllowedAnomaliesAreInTheFigures) {
  const CheckResult result = AppendUnder(kWriteSkew, {"snapshot-isolation"});
  EXPECT_EQ(result.verdict, Verdict::kValid);
  EXPECT_TRUE(result.anomalies.empty());
  EXPECT_EQ(result.data["allowed-anomalies"]["G2-item"], 1);
  EXPECT_EQ(result.reason, "strong-snapshot-isolation holds; found and allowed: G2-item");
}

TEST(AppendModels, TheReasonNamesTheWeakestModelViolatedAndTheStrongestThatHolds) {
  const CheckResult result = AppendUnder(kWriteSkew, {"strict-serializable"});
  EXPECT_THAT(result.reason,
              HasSubstr("not serializable: G2-item; strong-snapshot-isolation holds"));
  EXPECT_THAT(result.data["also-not"].get<NameSet>(), Contains("serializable"));
}

TEST(AppendModels, CyclesOfAKnownShapeAreNamed) {
  EXPECT_THAT(AppendUnder(kWriteSkew, {"PL-3"}).anomalies.at(0).explanation,
              HasSubstr("write skew"));
  EXPECT_THAT(AppendUnder("ax1 ay1 rx1ry rxry1 ax1! ay1! rx1ry! rxry1!", {"SI"})
                  .anomalies.at(0)
                  .explanation,
              HasSubstr("long fork"));
}

// T2 reads x and appends to y, T3 appends to x, and T1 sees that and not what T2 appends.
TEST(AppendModels, AReadOnlyAnomalyIsNamedWhereTheReaderWritesNothing) {
  const auto explained = [](const char* history) {
    return AppendUnder(history, {"serializable"}).anomalies.at(0).explanation;
  };
  const char* named = "form a read-only anomaly: without T";
  EXPECT_THAT(explained("p2: rxay1 | p3: ax1 ok | p1: rx1ry ok | p2: ok"), HasSubstr(named));
  // The same where another appended to x before the reader came.
  EXPECT_THAT(explained("p2: rxay1 | p3: ax1 ok | p3: ax2 ok | p1: rx12ry ok | p2: ok"),
              HasSubstr(named));
  EXPECT_THAT(explained("p2: rxay1 | p3: ax1 ok | p1: rx1ryaz1 ok | p2: ok"),
              testing::Not(HasSubstr("This is")));
}

TEST(AppendModels, AReadOfTheTransactionsOwnLaterAppendIsNoLostUpdate) {
  const CheckResult result =
      AppendUnder("p0: rx1ax1 ok | p1: rx1ax2 ok | p2: rx ok", {"strict-serializable"});
  EXPECT_TRUE(result.data["anomalies"].contains("future-read"));
  EXPECT_FALSE(result.data["anomalies"].contains("lost-update")) << result.reason;
}

TEST(AppendModels, FurtherAnomaliesMayBeAskedFor) {
  EXPECT_EQ(AppendUnder(kWriteSkew, {"PL-1"}).verdict, Verdict::kValid);
  EXPECT_EQ(AppendUnder(kWriteSkew, {"PL-1"}, {"G2"}).verdict, Verdict::kInvalid);
  EXPECT_EQ(AppendUnder(kWriteSkew, {"PL-1"}, {"G-nonadjacent"}).verdict, Verdict::kValid);
  EXPECT_THROW(AppendUnder(kWriteSkew, {"PL-1"}, {"G3"}), std::invalid_argument);
}

TEST(AppendModels, AnAnomalyThatCannotBeDecidedIsUnknown) {
  EXPECT_EQ(AppendUnder(kWriteSkew, {"PL-1"}, {"G-update"}).verdict, Verdict::kUnknown);
}

TEST(AppendModels, ContradictoryListsHideNoAnomalyAndProveNoModel) {
  const char* history = "ax1 ax2 ax1! ax2! rx12 rx12! rx21 rx21!";
  EXPECT_EQ(AppendUnder(history, {"read-committed"}).verdict, Verdict::kInvalid);
  EXPECT_EQ(AppendUnder(history, {"read-uncommitted"}).verdict, Verdict::kUnknown);
}

TEST(AppendModels, TheOrderAroundAnAbortedElementIsKept) {
  const char* history = "p9: ax5 fail | ax1ay1 ax2ay2 ax1ay1! ax2ay2! rx152ry21 rx152ry21!";
  EXPECT_THAT(AppendUnder(history, {"read-uncommitted"}).data["anomalies"].get<Json>().dump(),
              HasSubstr("G0"));
}

TEST(AppendModels, ACrashedProcessRetires) {
  // The crashed append happened. Whatever goes on under that process number is another client.
  const char* history = "p0: rx info | p1: ax1 | p0: rx ok | p2: rx1 ok | p1: ok";
  EXPECT_EQ(AppendUnder(history, {"strict-serializable"}).verdict, Verdict::kValid);
  const CheckResult result =
      AppendUnder("p0: ax1 info | p0: rx ok | p2: rx1 ok", {"strict-serializable"});
  EXPECT_EQ(result.verdict, Verdict::kValid) << result.reason;
}

TEST(AppendModels, AnUpdateOfTheEmptyListPrecedesAppendsThatNoReadShows) {
  // Elle accepts this as snapshot isolation. But T3 read x as empty before it appended to it, so
  // the append of T2 came later.
  const char* history = "p0: ay2 | p1: ax2ry2 | p2: ay3rxax3 | p0: ok | p1: ok | p2: ok";
  EXPECT_EQ(AppendUnder(history, {"snapshot-isolation"}).verdict, Verdict::kInvalid);
}

}  // namespace
}  // namespace cleave
