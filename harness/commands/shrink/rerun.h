// What the user has asked of `cleave replay` or `cleave shrink`, and what was prepared from that.
#pragma once

#include "harness/commands/shrink/child_trials.h"
#include "harness/commands/shrink/search.h"
#include "harness/commands/shrink/two_builds.h"
#include "harness/plan/plan.h"

namespace cleave {

struct RerunArguments {
  std::string run, output, budget, anomaly, on_failure = "heal";
  std::vector<std::string> changes;  // options of `cleave test`
  size_t jobs = 0, runs = 10;
  bool quiet = false, yes = false, compare = false;
  bool runs_given = false;
  int parent = 0;  // the process with which this one dies
};

struct Rerun {
  std::filesystem::path output;
  ChildTrialOptions trials;
  ShrinkOptions limits;
  Redactor redact;
  Plan plan;              // of the original
  TestRequest old_build;  // with --compare: the original's request without the changes
  TwoBuilds builds;       // with --compare
};

}  // namespace cleave
