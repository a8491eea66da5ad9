// See finding_odds.h. ../model measures how often these tests err.
#include "harness/commands/suite/results/finding_odds.h"

#include <algorithm>
#include <cmath>

namespace cleave {
namespace {

/// The first failure has only chosen where the runs are split, so it is no evidence.
bool WasAbsentFrom(const FindingPast& finding, size_t clean_runs) {
  const TestNight& seen = finding.seen;
  if (seen.failures < 2) return false;
  if (seen.failures == seen.decided && finding.began.Changed() && finding.runs_just_before >= 2)
    return true;
  return ChanceOfSplit(seen.failures - 1, seen.decided - 1, clean_runs) <=
         MostLuckAfter(seen.failures == seen.decided ? 1 : 2);
}

double LogOfChoices(size_t all, size_t chosen) {
  const auto factorial = [](size_t n) { return std::lgamma(static_cast<double>(n) + 1); };
  return factorial(all) - factorial(chosen) - factorial(all - chosen);
}

}  // namespace

double ChanceOfSplit(size_t failures, size_t first_runs, size_t other_runs) {
  double chance = 1;
  for (size_t i = 0; i < std::min(failures, first_runs); ++i) {
    chance *=
        static_cast<double>(first_runs - i) / static_cast<double>(first_runs + other_runs - i);
  }
  return chance;
}

double MostLuckAfter(size_t nights) {
  constexpr double kAfterOneNight = 0.1 + 1e-9;
  return kAfterOneNight / static_cast<double>(std::max<size_t>(1, nights * nights));
}

size_t OldRunsOf(const FindingPast& finding) {
  const size_t older = finding.runs_older;
  return finding.seen.decided + (WasAbsentFrom(finding, older) ? 0 : older);
}

double LuckOfAbsence(const FindingPast& finding) {
  return ChanceOfSplit(finding.seen.failures, OldRunsOf(finding), finding.runs_after);
}

bool BeganInItsRange(const FindingPast& finding) {
  return finding.began.Changed() && WasAbsentFrom(finding, finding.runs_just_before);
}

bool RateHasJumped(const FindingPast& finding, size_t failures, size_t runs) {
  constexpr double kMostLuckOfJump = 0.05;
  const size_t old_runs = OldRunsOf(finding) + finding.runs_after;
  if (failures < 2 || failures * old_runs < 2 * finding.seen.failures * runs) return false;
  const size_t all = failures + finding.seen.failures;
  double chance = 0;
  for (size_t tonight = failures; tonight <= std::min(all, runs); ++tonight) {
    chance += std::exp(LogOfChoices(runs, tonight) + LogOfChoices(old_runs, all - tonight) -
                       LogOfChoices(runs + old_runs, all));
  }
  return chance <= kMostLuckOfJump;
}

}  // namespace cleave
