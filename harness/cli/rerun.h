// What `cleave replay` and `cleave shrink` share: their options, and all checks before a run.
#pragma once

#include <CLI/CLI.hpp>

#include "harness/controller/plan/plan.h"
#include "harness/shrink/child_trials.h"
#include "harness/shrink/search.h"

namespace cleave {

struct RerunArguments {
  std::string run, output, budget, anomaly, on_failure = "heal";
  std::vector<std::string> changes;  // options of `cleave test`
  size_t jobs = 0, runs = 10;
  bool quiet = false, yes = false, compare = false;
  int parent = 0;  // the process with which this one dies
};

void AddRerunOptions(CLI::App* command, RerunArguments* arguments);

struct Rerun {
  std::filesystem::path output;
  ChildTrialOptions trials;
  ShrinkOptions limits;
  Redactor redact;
  Plan plan;              // of the original
  TestRequest old_build;  // with --compare: the original's request without the changes
};

/// Gives the original its request, checks that it can run again, and asks for consent.
/// The default output is store/COMMAND/<UTC time>. Throws UsageError before it writes anything.
Rerun PrepareRerun(const std::string& command, const RerunArguments& arguments, Original* original);

}  // namespace cleave
