// Shrinks a failure: makes it frequent, removes what it does not need, and makes sure that it is
// still frequent.
#pragma once

#include <functional>

#include "harness/commands/shrink/contest.h"
#include "harness/commands/shrink/original.h"

namespace cleave {

struct ShrinkStep {
  Scenario scenario;
  FailureTally tally;
};

struct ShrinkOptions {
  size_t jobs = 1;
  double budget = 600;     // seconds
  size_t fresh_runs = 10;  // for which the search leaves time
  std::function<void(const ShrinkStep&)> on_step = {};
  bool only_if_frequent = false;  // it gives up if none of a few runs fails
  double fresh_wait = 0;  // seconds by which a fresh run outlasts a hurried one of the search
};

struct ShrinkTrail {
  std::vector<ShrinkStep> steps;  // the last is the result; empty: the failure never came back
  bool out_of_budget = false;
  double original_time_to_fail = 0;  // see FailureTally
  /// The only step is the run itself, because it was small, or because only larger tests failed.
  bool unchanged = false;
};

ShrinkTrail Shrink(const Original& original, Trials& trials, const ShrinkOptions& options);

/// Makes `fresh_runs` runs, as far as the budget lasts. A batch that was stopped does not count,
/// because only its failures would have ended by then.
FailureTally MeasureFresh(const Scenario& scenario, Trials& trials, const ShrinkOptions& options);

}  // namespace cleave
