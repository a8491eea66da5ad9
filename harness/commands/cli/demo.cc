// cleave demo: runs the embedded store twice, first without and then with a bug.
#include <iostream>

#include "harness/commands/cli/commands.h"
#include "harness/commands/cli/test_arguments.h"
#include "harness/controller/run_plan.h"
#include "harness/plan/plan.h"

namespace cleave {
namespace {

constexpr const char* kBug = "stale-read";
/// The run stops at its violation, which usually takes seconds.
constexpr int64_t kTimeToCatchBug = 120 * kSecond;
/// The bug shows only if a fault lasts until the others have a new leader.
constexpr int64_t kIntervalWithElection = 3 * kSecond;
constexpr int kProvedNothing = 2;

PlanOutcome Act(const char* title, const TestOptions& options) {
  std::cout << title << std::endl;
  const PlanOutcome outcome = RunPlan(MakePlan(options));
  std::cout << std::endl;
  if (outcome.interrupted) std::cerr << "cleave: the demo was interrupted\n";
  return outcome;
}

int Demo(const TestRequest& request) {
  TestOptions options = ToTestOptions(request);
  const PlanOutcome healthy =
      Act("1. A five-node Raft store under partitions, crashes and pauses.", options);
  if (healthy.interrupted || healthy.exit_code == kEnvironment) return healthy.exit_code;
  if (healthy.exit_code != 0) {
    std::cerr << "cleave: the demo expected VALID for the healthy store\n";
    return healthy.exit_code;
  }
  options.bug = kBug;
  options.time_limit = std::max(options.time_limit, kTimeToCatchBug);
  options.nemesis_interval = std::max(options.nemesis_interval, kIntervalWithElection);
  options.nemesis = {"partition:leader", "pause:leader"};
  const PlanOutcome broken =
      Act("2. The same store, whose leader answers reads without confirming that it still leads.",
          options);
  if (broken.interrupted || broken.exit_code == kEnvironment) return broken.exit_code;
  if (broken.exit_code != 1) {
    std::cerr << "cleave: the demo expected INVALID for the store with the bug\n";
    return broken.exit_code == 0 ? kProvedNothing : broken.exit_code;
  }
  std::cout << "Both verdicts are right. Open the two report.html files above in a browser.\n";
  return 0;
}

}  // namespace

void AddDemo(CLI::App& app, Action* action) {
  CLI::App* command =
      app.add_subcommand("demo", "A healthy store and one with a bug, in a minute");
  auto request = std::make_shared<TestRequest>();
  request->Set(&TestOptions::target, "raft");
  request->Set(&TestOptions::time_limit, 15 * kSecond);
  const auto add = [&](const char* name) {
    return AddTestOption(command, TestOptionNamed(name), request.get());
  };
  add("time-limit")->description("length of the healthy run")->default_str("15s");
  add("seed")->description("decides every random choice");
  add("store");
  add("quiet");
  command->footer(
      "Exit: 0 when the healthy store is valid and the bug is caught, 130 after Ctrl-C.\n\n"
      "Example:\n  cleave demo");
  command->callback([action, request] { *action = [request] { return Demo(*request); }; });
}

}  // namespace cleave
