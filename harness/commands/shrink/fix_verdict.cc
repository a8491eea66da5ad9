// See fix_verdict.h.
#include "harness/commands/shrink/fix_verdict.h"

#include <algorithm>
#include <cmath>

#include "harness/base/format.h"
#include "harness/commands/suite/results/finding_odds.h"
#include "harness/history/verdict_words.h"
#include "harness/record/request/test_request.h"

namespace cleave {
namespace {

constexpr double kMostLuck = 0.05;
/// Five failures of the old build always settle it. If eight are expected, five come in at least
/// nine of ten comparisons.
constexpr double kExpectedFailures = 8;

/// Without the undecided ones.
size_t RunsIn(const ReplayEnds& ends) {
  size_t runs = 0;
  for (const auto& [end, count] : ends) runs += end == TrialEnd::kUndecided ? 0 : count;
  return runs;
}

std::string ChanceInWords(double chance) {
  constexpr double kTiny = 1e-6;
  if (chance < kTiny) return "less than 1 in a million";
  return Format("1 in {}", Grouped(static_cast<uint64_t>(1 / chance + kTiny)));
}

FixVerdict TooRare(size_t failures, size_t runs) {
  // If no replay has failed, the recorded run is the only failure that is known.
  const double rate = failures > 0 ? static_cast<double>(failures) / static_cast<double>(runs)
                                   : 1 / static_cast<double>(runs + 1);
  const auto needed = static_cast<size_t>(std::lround(kExpectedFailures / rate));
  if (failures > 0) {
    const std::string cause =
        2 * failures > runs ? "there were too few runs" : "the old build failed too rarely";
    return {
        FixVerdict::kCannotTell,
        Format(
            "{} for the difference to mean anything. About {} runs of each build would settle it",
            cause, Grouped(needed)),
        needed};
  }
  return {FixVerdict::kCannotTell,
          Format("the old build did not show the failure. If it still is the recorded build, at "
                 "least {} runs of each build would be needed to settle it",
                 Grouped(needed)),
          needed};
}

/// `luck` is the chance that all failures fall on the old build.
FixVerdict JudgeFixBy(double luck, ReplayEnds old_build, ReplayEnds new_build) {
  using enum TrialEnd;
  if (new_build[kFailed] > 0) {
    return {FixVerdict::kStillFails,
            Format("the new build showed the failure in {}", CountOf(new_build[kFailed], "run"))};
  }
  if (new_build[kOther] > 0) {
    return {FixVerdict::kStillFails,
            Format("the new build showed another anomaly in {}, although not the recorded one",
                   CountOf(new_build[kOther], "run"))};
  }
  if (new_build[kError] > 0 || new_build[kUndecided] > new_build[kValid]) {
    return {FixVerdict::kCannotTell,
            Format("{} of the new build had no verdict, which may hide the failure",
                   CountOf(new_build[kError] + new_build[kUndecided], "run"))};
  }
  if (new_build[kValid] == 0) return {FixVerdict::kCannotTell, "no run of the new build has ended"};
  const size_t old_runs = RunsIn(old_build);
  if (old_runs == 0) return {FixVerdict::kCannotTell, "no run of the old build has a verdict"};
  if (luck > kMostLuck * (1 + 1e-9)) return TooRare(old_build[kFailed], old_runs);
  return {FixVerdict::kFixed, Format("without a fix, the chance of such a difference would be {}",
                                     ChanceInWords(luck))};
}

}  // namespace

std::string FixVerdict::Word() const {
  if (answer == kFixed) return "fixed";
  return answer == kStillFails ? "still fails" : "cannot tell";
}

FixVerdict JudgeFix(ReplayEnds old_build, ReplayEnds new_build) {
  const size_t failures = old_build[TrialEnd::kFailed];
  const double luck = ChanceOfSplit(failures, RunsIn(old_build), RunsIn(new_build));
  return JudgeFixBy(luck, std::move(old_build), std::move(new_build));
}

FixVerdict JudgeFixSoFar(ReplayEnds old_build, ReplayEnds new_build) {
  const bool even = RunsIn(new_build) >= RunsIn(old_build);
  const double luck = even ? std::pow(0.5, old_build[TrialEnd::kFailed]) : 1;
  return JudgeFixBy(luck, std::move(old_build), std::move(new_build));
}

size_t FixComparison::Build::Decided() const { return RunsIn(ends); }

FixComparison::Build* FixComparison::Next() {
  using enum TrialEnd;
  // The load may have caused an undecided run, so each one takes a job away.
  const size_t undecided = old_build.Count(kUndecided) + new_build.Count(kUndecided);
  const size_t room = jobs - std::min(jobs - 1, undecided);
  if (Settled() || old_build.running + new_build.running >= room) return nullptr;
  const size_t misses = old_build.Decided() - old_build.Count(kFailed) + undecided;
  if (misses > 2 * (old_build.Count(kFailed) + 1)) {
    brief_runs = std::min(brief_runs, std::max(old_build.Begun(), new_build.Begun()));
  }
  size_t old_runs = runs, new_runs = runs;
  if (runs == 0) {
    const size_t failed = old_build.Count(kFailed), decided = old_build.Decided();
    const size_t missing = kFailuresThatSettle - std::min(kFailuresThatSettle, failed);
    // While the old build fails every time, no run beyond the fifth is needed.
    const bool rare = missing > 0 && failed < decided;
    old_runs = decided + (rare ? std::max(missing, (room + 1) / 2) : missing);
    new_runs = std::max(kFailuresThatSettle, old_build.Begun());
  }
  if (old_build.Begun() >= old_runs) return new_build.Begun() < new_runs ? &new_build : nullptr;
  if (new_build.Begun() >= new_runs) return &old_build;
  // The new build begins, because one failure of it is an answer.
  const auto share = [](const Build& build) { return std::pair(build.running, build.Begun()); };
  return share(new_build) <= share(old_build) ? &new_build : &old_build;
}

bool FixComparison::Settled() const {
  const auto hopeless = [this](const Build& build) {
    const size_t planned = runs > 0 ? runs : kFailuresThatSettle;
    return build.Count(TrialEnd::kUndecided) > std::max(build.Decided(), planned);
  };
  // A run of the old build must show that its programs differ.
  const bool failed = new_build.Decided() > new_build.Count(TrialEnd::kValid);
  return hopeless(old_build) || hopeless(new_build) ||
         (runs == 0 && failed && old_build.Decided() > 0);
}

FixVerdict FixComparison::Verdict() const {
  FixVerdict verdict = (runs == 0 ? JudgeFixSoFar : JudgeFix)(old_build.ends, new_build.ends);
  const bool mostly_unable = unable > new_build.Count(TrialEnd::kValid);
  if (verdict.answer != FixVerdict::kCannotTell || !mostly_unable) return verdict;
  return {FixVerdict::kCannotTell, Format("{} of the new build could not have shown the failure. "
                                          "Unlike the failed runs, they lacked {}",
                                          CountOf(unable, "run"), lack)};
}

void FixComparison::Discount(const std::vector<RunReach>& failures,
                             const std::vector<RunReach>& passes) {
  unable = 0;
  if (failures.empty()) return;
  RunReach needs = failures[0];
  for (const RunReach& other : failures) needs.KeepCommon(other);
  // A failed replay ends at once, and sometimes before Cleave has noticed the new leader.
  const size_t failovers = std::ranges::count_if(
      failures, [](const RunReach& one) { return one.Has(RunCondition::kFailover); });
  if (2 * failovers >= failures.size()) needs.conditions.insert({RunCondition::kFailover});
  // Both builds play the same scenarios, which have different lengths.
  for (const TestOption& option : TestOptionTable()) {
    if (option.Is(TestOption::kEachRun)) needs.Waive(option.name);
  }
  // The fix may be in a user's command. The check must stay, because it says what is wrong.
  for (const char* option : {"setup", "run"}) needs.Waive(option);
  for (const RunReach& run : passes) {
    std::string missing = WhatRunLacks(needs, run);
    if (missing.empty()) continue;
    lack = std::move(missing);
    ++unable;
    --new_build.ends[TrialEnd::kValid];
    ++new_build.ends[TrialEnd::kUndecided];
  }
}

}  // namespace cleave
