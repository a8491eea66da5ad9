// Makes the result of --json from what the runs of a command have shown.
#pragma once

#include <filesystem>

#include "harness/commands/cli/result/json_output.h"
#include "harness/commands/suite/results/night.h"
#include "harness/controller/run_plan.h"
#include "harness/record/results.h"

namespace cleave {

struct CommandEnd {
  int exit_code = 0;
  bool interrupted = false;
  /// The anomalies of all runs. Its reason says why there is no verdict, or why it is undecided.
  RunAttempt seen = {};
  std::filesystem::path directory = {}, report = {};  // left out if they do not exist
  Json left_out = nullptr;                            // of a night; null: that of `seen` counts
  /// Of a single run: its results, and the warnings of its test and of its history.
  Judgement results = Judgement::None();
  Json test_warnings = Json::array(), history_warnings = Json::array();

  /// Takes the anomalies and gaps that are new, and the reason if there is none yet or the run has
  /// an error.
  void Add(const RunAttempt& run);
  /// Takes only what the run has not checked, and its warnings.
  void AddGaps(const RunAttempt& run);
};

/// Reads the run's files.
CommandEnd EndOfRun(const PlanOutcome& outcome);

/// With a plan, an error becomes "unsupported" if this machine lacks what the plan needs. Finding
/// that out starts processes, so no other thread may be running.
Json ResultOfCommand(const CommandEnd& end, const Plan* plan = nullptr);
/// The same for a command with many runs.
Json ResultOfRuns(const CommandEnd& end, const Plan* plan, size_t runs, size_t failed);

}  // namespace cleave
