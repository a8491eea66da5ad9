// Compares the verdicts on every consistency model with its definition, for lists and registers.
// CLEAVE_LEVEL_HISTORIES sets the number of histories.
#include "checkers/testing/level_oracle.h"

#include <gtest/gtest.h>

#include "checkers/testing/asked_histories.h"
#include "checkers/transactions/level_methods.h"
#include "checkers/transactions/lists/append.h"
#include "checkers/transactions/registers/rw_register.h"
#include "harness/history/notation.h"

namespace cleave {
namespace {

uint64_t LevelTrials() {
  const char* const asked = std::getenv("CLEAVE_LEVEL_HISTORIES");
  return asked == nullptr ? AskedHistories().value_or(100'000) / 20
                          : std::strtoull(asked, nullptr, 10);
}

/// The figures speak of other models too, and must be right about them.
void ExpectLevelFigures(const CheckResult& result, const std::map<std::string, bool>& holds) {
  for (const auto& model : result.data["holds"].get<NameSet>())
    EXPECT_TRUE(holds.at(model)) << model;
  for (const auto& model : result.data["not"].get<NameSet>())
    EXPECT_FALSE(holds.at(model)) << model;
}

/// The strongest models that hold and the weakest that do not. The lattice gives all the others.
NameSet LevelBoundary(const std::map<std::string, bool>& holds) {
  NameSet kept, violated;
  for (const auto& [model, held] : holds) (held ? kept : violated).insert(model);
  NameSet boundary = StrongestModels(kept);
  boundary.merge(WeakestModels(violated));
  return boundary;
}

void CompareWithDefinitions(bool lists, bool assuming, uint64_t trials, bool every_level = true) {
  TestRandom random(assuming ? 61 : every_level ? 59 : 53);
  for (uint64_t trial = 0; trial < trials && !testing::Test::HasFailure(); ++trial) {
    const LevelHistory made = RandomLevelHistory(&random);
    const std::string text = LevelNotation(made, lists);
    const History history = ParseNotation(text);
    CheckOptions options;
    options.wfr_keys = assuming && trial % 3 == 0;
    options.sequential_keys = assuming && trial % 3 == 1;
    options.linearizable_keys = assuming && trial % 3 == 2;
    const auto holds = OracleLevels(made, FactsOf(made, lists, options));
    SCOPED_TRACE(std::to_string(trial) + ": " + text);
    const NameSet boundary = LevelBoundary(holds);
    for (const ConsistencyModel& model : ConsistencyModels()) {
      if (!every_level && !boundary.contains(model.name)) continue;
      // Assumptions are about one order of versions, and the guarantees have one for each session.
      if (assuming && OfSingleObjects(model.name)) continue;
      options.consistency_models = {model.name};
      options.max_anomalies = random.Below(32) == 0 ? 1 : 0;  // evidence takes most of the time
      const CheckResult result = (lists ? CheckAppend : CheckRwRegister)(history, options);
      EXPECT_STREQ(VerdictName(result.verdict), holds.at(model.name) ? "valid" : "invalid")
          << model.name << ": " << result.reason;
      ExpectLevelFigures(result, holds);
      if (options.max_anomalies == 0 || result.verdict != Verdict::kInvalid) continue;
      EXPECT_FALSE(result.anomalies.at(0).operations.empty()) << model.name;
    }
  }
}

TEST(LevelOracle, ListsAgreeAtEveryLevel) { CompareWithDefinitions(true, false, LevelTrials()); }
TEST(LevelOracle, RegistersAgreeAtEveryLevel) {
  CompareWithDefinitions(false, false, LevelTrials());
}

/// This takes far fewer checks, so it suits many histories.
TEST(LevelOracle, BothAgreeWhereTheVerdictChanges) {
  for (const bool lists : {true, false}) CompareWithDefinitions(lists, false, LevelTrials(), false);
}

TEST(LevelOracle, AssumptionsAboutKeysTakeEffect) {
  for (const bool lists : {true, false}) CompareWithDefinitions(lists, true, LevelTrials() / 5);
}

TEST(LevelOracle, AnAnomalyOfSingleReadsIsFoundIfItIsAskedFor) {
  TestRandom random(67);
  for (uint64_t trial = 0; trial < LevelTrials(); ++trial) {
    const bool lists = trial % 2 == 0;
    const LevelHistory made = RandomLevelHistory(&random);
    const LevelFacts facts = FactsOf(made, lists, {});
    if (!OracleLevels(made, facts).at("read-uncommitted")) continue;
    const std::pair<const char*, bool> anomalies[] = {{"G1a", facts.aborted || facts.disordered},
                                                      {"G1b", facts.intermediate},
                                                      {"future-read", facts.future},
                                                      {"missed-own-write", facts.missed_own},
                                                      {"internal", facts.internal || facts.future}};
    const std::string text = LevelNotation(made, lists);
    CheckOptions options;
    options.consistency_models = {"read-uncommitted"};
    for (const auto& [name, present] : anomalies) {
      options.anomalies = {name};
      const CheckResult result =
          (lists ? CheckAppend : CheckRwRegister)(ParseNotation(text), options);
      ASSERT_STREQ(VerdictName(result.verdict), present ? "invalid" : "valid")
          << name << ": " << text;
    }
  }
}

TEST(LevelOracle, AHistoryThatKeepsALevelKeepsAllWeakerOnes) {
  TestRandom random(71);
  std::map<std::string, uint64_t> held;
  const uint64_t trials = std::max<uint64_t>(LevelTrials(), 500);
  for (uint64_t trial = 0; trial < trials; ++trial) {
    const bool lists = trial % 2 == 0;
    const LevelHistory made = RandomLevelHistory(&random);
    NameSet kept;
    for (const auto& [model, holds] : OracleLevels(made, FactsOf(made, lists, {}))) {
      if (holds) kept.insert(model);
      held[model] += holds;
    }
    ASSERT_EQ(ImpliedModels(kept), kept) << LevelNotation(made, lists);
  }
  for (const ConsistencyModel& model : ConsistencyModels()) {
    EXPECT_GT(held[model.name], trials / 10) << model.name;
    EXPECT_LT(held[model.name], trials - trials / 200) << model.name;
  }
}

}  // namespace
}  // namespace cleave
