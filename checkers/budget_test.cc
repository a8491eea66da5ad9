// Every checker keeps its limits. Time is counted in steps here, so no test depends on the machine.
#include "checkers/budget.h"

#include <gmock/gmock.h>

#include <algorithm>
#include <chrono>
#include <string>

#include "checkers/checker.h"
#include "checkers/object/model.h"
#include "checkers/testing/ordinary_histories.h"
#include "checkers/transactions/level_methods.h"
#include "harness/base/temporary_directory_test.h"
#include "harness/history/reader.h"

namespace cleave {
namespace {

using std::chrono::milliseconds;

History OrdinaryOf(const OrdinaryHistory& row, const ordinary::Load& load) {
  const TemporaryDirectory folder;
  row.Write(load, folder / "history");
  return ReadHistory(folder / "history");
}

const OrdinaryHistory& OrdinaryRow(const std::string& name) {
  return *std::ranges::find(OrdinaryHistories(), name, &OrdinaryHistory::Name);
}

struct CountedCheck {
  CountedCheck(const std::string& checker, const History& history, const CheckOptions& options) {
    const StepClock clock;
    result = RunChecker(*FindChecker(checker), history, options);
    steps = clock.steps();
  }
  CheckResult result;
  uint64_t steps;
};

/// After its time, a check may finish an explanation, and a few passes over the history.
uint64_t AllowedSteps(const History& history, milliseconds timeout) {
  return (timeout + Budget::kGrace) / StepClock::kStep + 50 * history.operations().size();
}

/// The limit may end the check at its start, in its search, or in its notes and explanations.
void ExpectLimitsKept(const std::string& checker, const History& history, CheckOptions options,
                      Verdict wrong) {
  for (const milliseconds timeout : {milliseconds(0), milliseconds(30)}) {
    options.timeout = timeout;
    const CountedCheck check(checker, history, options);
    EXPECT_LE(check.steps, AllowedSteps(history, timeout)) << timeout.count() << " ms";
    EXPECT_NE(check.result.verdict, wrong) << check.result.reason;
  }
}

TEST(Budget, NoPartOutlastsTheWhole) {
  const StepClock clock;
  const Budget whole(milliseconds(10), 1000);
  EXPECT_EQ(whole.Within(milliseconds(3)).Left(), milliseconds(3));
  EXPECT_EQ(whole.Within(milliseconds(30)).Left(), milliseconds(10));
  EXPECT_EQ(whole.ToExplain().ToExplain().Left(), milliseconds(10) + Budget::kGrace);
  EXPECT_FALSE(whole.SharedBy(2).Fits(501));
  EXPECT_THROW(whole.Step(10'001, [] { return std::string(); }), OverBudget);
}

TEST(Budget, ACheckerAndThoseThatItCallsShareOneLimit) {
  const StepClock clock;
  const auto nested = [](const History&, const CheckOptions& options) {
    Budget(options).Over(5000);
    CheckResult result;
    result.data["left"] = Budget(options).Left() / milliseconds(1);
    return result;
  };
  CheckOptions options;
  options.timeout = milliseconds(20);
  const CheckResult result = RunChecker({"nested", "", nested}, {}, options);
  EXPECT_EQ(result.data["left"], 14);
}

TEST(Budget, EveryCheckerHasAnOrdinaryHistory) {
  for (const CheckerInfo& checker : Checkers()) {
    EXPECT_GT(std::ranges::count(OrdinaryHistories(), checker.name, &OrdinaryHistory::checker), 0)
        << checker.name;
  }
}

TEST(Budget, EveryCheckerDecidesItsOrdinaryHistoryAndKeepsAnyLimit) {
  for (const OrdinaryHistory& row : OrdinaryHistories()) {
    for (const bool violation : {false, true}) {
      if (violation && !row.CanBeViolated()) continue;
      SCOPED_TRACE(row.Name() + (violation ? " with a violation" : ""));
      const History history = OrdinaryOf(row, {.operations = 2000, .violation = violation});
      const Verdict right = violation ? Verdict::kInvalid : Verdict::kValid;
      const Verdict wrong = violation ? Verdict::kValid : Verdict::kInvalid;
      CheckOptions options = row.Options();
      options.timeout = std::chrono::seconds(2);
      const CountedCheck check(row.checker, history, options);
      EXPECT_EQ(check.result.verdict, right) << check.result.reason;
      ExpectLimitsKept(row.checker, history, options, wrong);
      options.memory = 1000;
      const CountedCheck cramped(row.checker, history, options);
      EXPECT_NE(cramped.result.verdict, wrong) << cramped.result.reason;
    }
  }
}

/// Values that repeat and many timeouts make the searches exponential.
TEST(Budget, EverySearchEndsWhenItsTimeOrItsMemoryIsUsedUp) {
  const ordinary::Load hard{.operations = 600, .timeout_percent = 20, .values = 3};
  int out_of_time = 0, out_of_memory = 0;
  for (const OrdinaryHistory& row : OrdinaryHistories()) {
    if (FindModel(row.checker) == nullptr && row.checker != "linearizable") continue;
    SCOPED_TRACE(row.Name());
    const History history = OrdinaryOf(row, hard);
    CheckOptions options = row.Options();
    options.timeout = milliseconds(5);
    const CountedCheck timed(row.checker, history, options);
    EXPECT_LE(timed.steps, AllowedSteps(history, options.timeout));
    out_of_time += timed.result.reason.contains("out of time");
    options.timeout = std::chrono::minutes(1);
    options.memory = 20'000;
    const CountedCheck cramped(row.checker, history, options);
    EXPECT_LE(cramped.steps, AllowedSteps(history, {}));
    out_of_memory += cramped.result.reason.contains("out of memory");
  }
  EXPECT_GE(out_of_time, 3);
  EXPECT_GE(out_of_memory, 3);
}

TEST(Budget, EveryLevelOfTransactionsKeepsAnyLimit) {
  for (const char* name : {"append", "rw-register, blind writes"}) {
    const OrdinaryHistory& row = OrdinaryRow(name);
    const History history = OrdinaryOf(row, {.operations = 1000, .timeout_percent = 10});
    for (const LevelMethod& level : LevelMethods()) {
      SCOPED_TRACE(row.checker + " " + level.name);
      CheckOptions options;
      options.consistency_models = {level.name};
      ExpectLimitsKept(row.checker, history, options, Verdict::kInvalid);
    }
  }
}

/// The general search keeps every request that has timed out open, and gives up on these.
TEST(Budget, TimeoutsDoNotMakeOrdinaryObjectsHard) {
  for (const char* name : {"owner-mutex", "reentrant-mutex", "fenced-mutex", "versioned-register",
                           "multi-register", "linearizable-set, removes"}) {
    for (const bool violation : {false, true}) {
      const OrdinaryHistory& row = OrdinaryRow(name);
      const History history = OrdinaryOf(
          row, {.operations = 4000, .timeout_percent = 10, .violation = violation, .seed = 2});
      CheckOptions options;
      options.timeout = milliseconds(history.operations().size() / 5);  // 200 steps for each
      const CheckResult result = CountedCheck(row.checker, history, options).result;
      EXPECT_EQ(result.verdict, violation ? Verdict::kInvalid : Verdict::kValid)
          << name << ": " << result.reason;
    }
  }
}

/// Each timeout begins a session, and a pass over the history for each of them is quadratic.
TEST(Budget, OneStaleReadAmongManySessionsTakesAFewPasses) {
  const ordinary::Load load{.operations = 8000, .timeout_percent = 30, .violation = true};
  const History history = OrdinaryOf(OrdinaryRow("pram-consistency"), load);
  for (const char* checker : {"linearizable", "pram-consistency"}) {
    const CountedCheck check(checker, history, {});
    EXPECT_EQ(check.result.verdict, Verdict::kInvalid) << checker;
    EXPECT_LE(check.steps, 200 * history.operations().size()) << checker;
  }
}

}  // namespace
}  // namespace cleave
