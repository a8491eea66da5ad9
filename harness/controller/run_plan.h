// Runs one test, from its plan to the verdict. Used by `test`, `demo` and `gallery run`.
#pragma once

#include <filesystem>

#include "harness/history/verdict.h"
#include "harness/plan/plan.h"

namespace cleave {

/// The exit code when the environment failed, which says nothing about the store.
struct PlanOutcome {
  /// The exit code of the verdict, or kEnvironment if no violation was found before it failed.
  int exit_code = 0;
  /// By Ctrl-C or SIGTERM. The caller should not start another run: main.cc ends the program by the
  /// same signal, whatever the command returns.
  bool interrupted = false;
  std::filesystem::path directory = {};  // "" if the run never had one
  std::string error = {};                // that was printed, and that the run's files lack
};

/// Throws if this machine lacks a mechanism of a fault, or a release of the store.
void RequireMachine(const Plan& plan);

/// What the run does to the user's machines and stores, for RequireConsent. Empty if it is local.
std::vector<std::string> ActionsOf(const Plan& plan);

/// Runs the plan in private namespaces: cluster, target, workload and nemesis, then the checkers
/// and the report. Prints the verdict, the evidence and the path of the report; errors go to
/// standard error. If the environment fails, the history recorded so far is still judged and
/// reported. Call it before any thread starts.
PlanOutcome RunPlan(const Plan& plan);

}  // namespace cleave
