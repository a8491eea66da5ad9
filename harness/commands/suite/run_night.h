// Runs the tests of a suite, several at once, and records each result as it comes.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "harness/commands/suite/night_directory.h"
#include "harness/commands/suite/suite.h"

namespace cleave {

struct NightProgress {
  size_t finished = 0, planned = 0;  // a search has no planned runs
  std::vector<std::string> running;  // names of tests
  double seconds_left = 0;
  std::vector<std::string> trials = {};   // for each running test: what a search tries, or ""
  std::vector<std::string> awaited = {};  // past a search's budget, for each: see WhatChildDoes
};

/// The functions are called on the thread of RunNight, and each may be empty.
struct NightOptions {
  int jobs = 1;
  bool add_jobs = false;           // a search gets further jobs while cores are idle
  double budget = 0;               // seconds; 0: none
  const Night* earlier = nullptr;  // to compare with
  std::function<bool()> should_stop;
  std::function<void(size_t test, const NightRun&)> on_result;
  std::function<void(const NightProgress&)> on_progress;
  std::function<CommitLog(const Night&)> log_commits = nullptr;  // once the tested files are known
};

/// Takes over the runs that `stored` has finished, and judges them by the suite's present tickets.
/// Throws UsageError if it has another plan than `night`.
void ResumeNight(const Suite& suite, Night stored, Night* night);

/// Adds the runs that the night lacks, and keeps its state and pages in `directory` up to date.
/// `night` comes from PlanNight(suite). If something cannot be written, it stops and adds to the
/// night's problems. No child is left when it returns.
void RunNight(const Suite& suite, const NightDirectory& directory, const NightOptions& options,
              Night* night);

}  // namespace cleave
