// Decides from the replays of an old and a new build whether a failure is fixed.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <string>

#include "harness/commands/shrink/trials.h"
#include "harness/commands/suite/results/reach.h"

namespace cleave {

/// How many replays ended in each way.
using ReplayEnds = std::map<TrialEnd, size_t>;

struct FixVerdict {
  enum Answer { kFixed, kStillFails, kCannotTell };

  Answer answer = kCannotTell;
  std::string reason;
  size_t runs_needed = 0;  // of each build, if more runs would settle it

  /// "fixed", "still fails" or "cannot tell".
  std::string Word() const;
};

/// "Fixed" needs that the new build was always valid, and that luck explains this with a chance of
/// at most 5 %, by Fisher's exact test. Undecided runs count for neither build, but those of the
/// new one must not be its majority.
FixVerdict JudgeFix(ReplayEnds old_build, ReplayEnds new_build);

/// The same for a caller that asks after each turn, and stops once `runs_needed` is 0. If the
/// builds are equal and run equally often, each failure falls on the old one with a chance of a
/// half at most. So the first five do in at most one of 32 comparisons, however long these go on.
FixVerdict JudgeFixSoFar(ReplayEnds old_build, ReplayEnds new_build);
inline constexpr size_t kFailuresThatSettle = 5;

/// Chooses the runs of a comparison. Each build gets half of the jobs, so that both have the same
/// time and meet the same load. An undecided run is repeated.
struct FixComparison {
  struct Build {
    ReplayEnds ends;
    size_t running = 0;

    size_t Count(TrialEnd end) const { return ends.contains(end) ? ends.at(end) : 0; }
    size_t Decided() const;
    size_t Begun() const { return Decided() + running; }
  };

  size_t runs = 0;  // of each build; 0: until the answer is clear
  size_t jobs = 1;
  Build old_build = {}, new_build = {};
  /// The first runs of each build take a brief test, because a longer one may meet another bug.
  /// Next ends that for both builds at the same number, once the old one has mostly missed.
  size_t brief_runs = SIZE_MAX;
  size_t unable = 0;      // valid runs of the new build that could not have shown the failure
  std::string lack = {};  // see WhatRunLacks

  /// Counts those runs as undecided. It takes the needs of the old build's failures, and the valid
  /// runs of the new build, whose `ends` must have just been set.
  void Discount(const std::vector<RunReach>& failures, const std::vector<RunReach>& passes);

  /// The build that should start a run now, or nullptr.
  Build* Next();
  /// Whether the runs that are still going cannot change the answer.
  bool Settled() const;
  FixVerdict Verdict() const;
};

}  // namespace cleave
