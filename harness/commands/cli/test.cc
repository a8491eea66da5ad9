// cleave test: runs one test against one target.
#include <unistd.h>

#include <cmath>
#include <iostream>

#include "harness/base/bad_usage.h"
#include "harness/base/json_at.h"
#include "harness/base/read_file.h"
#include "harness/base/suggest.h"
#include "harness/base/words.h"
#include "harness/cluster/processes/private_namespaces.h"
#include "harness/commands/cli/commands.h"
#include "harness/commands/cli/result/command_result.h"
#include "harness/commands/cli/suites/s3_rows.h"
#include "harness/commands/cli/test_arguments.h"
#include "harness/commands/suite/child_run.h"
#include "harness/controller/phases/audit/audit_haste.h"
#include "harness/controller/run_plan.h"
#include "harness/plan/plan.h"
#include "harness/record/run_directory.h"
#include "targets/described/borrowed/borrowed_clients.h"

namespace cleave {
namespace {

/// The values of kOrderOption; empty if the user has started this run.
using FromSuite = std::pair<std::string, std::string>;

/// That is the user's choice of a workload, although only the running store could show it.
bool WorkloadSpansShards(const PlanOutcome& outcome) {
  if (outcome.exit_code != kEnvironment || outcome.directory.empty()) return false;
  const auto test =
      TestRecordFromJson(TryParseJson(ContentOfFile(outcome.directory / "test.json")));
  return test && At(At(test->target_description, kRefusedByServer), kAcrossShards) == true;
}

int RunOneTest(const TestRequest& request, const FromSuite& suite) {
  const auto& [store, order_text] = suite;
  if (store.empty() && AsksForS3Promises(request)) return TestS3Promises(request);
  const RunOrder order = store.empty() ? RunOrder() : RunOrder::FromText(order_text);
  if (order.parent != 0) DieWithSuite(order.parent);
  if (order.parent != 0) SetExitCodeOfCrash(kCrashedChild);
  if (order.haste > 0) HasteOfAudits() = order.haste;
  const auto began = std::chrono::steady_clock::now();
  Plan plan = PlanOfTestRequest(request);
  // Only now, so that the recorded command does not repeat the run into the suite's directory.
  if (!store.empty()) plan.options.store = store;
  if (order.search_seconds) {
    plan.search_ends =
        began + std::chrono::milliseconds(std::llround(1000 * *order.search_seconds));
  }
  plan.accepts_failures = order.accepts_failures;
  plan.ends_if_slow = order.ends_if_slow;
  plan.ends_at = order.ends_at;
  plan.replaced_files = order.replaced_files;
  PlanOutcome outcome;
  try {
    outcome = RunPlan(plan);
  } catch (const UsageError&) {
    throw;
  } catch (const std::runtime_error& error) {
    std::cerr << "cleave: " << error.what() << "\n";
    outcome = {.exit_code = kEnvironment, .error = error.what()};
  }
  if (WorkloadSpansShards(outcome)) outcome.exit_code = kBadUsage;
  if (JsonWasAsked()) PrintJsonResult(ResultOfCommand(EndOfRun(outcome), &plan));
  return outcome.exit_code;
}

}  // namespace

void AddTest(CLI::App& app, Action* action) {
  CLI::App* command =
      app.add_subcommand("test", "Test a target: run a workload under faults, check, report");
  auto request = std::make_shared<TestRequest>();
  AddTestOptions(command, request.get());
  AddJsonOption(command);
  auto suite = std::make_shared<FromSuite>();
  command->add_option(kOrderOption, *suite)->group("");
  command->footer(
      "Starts a cluster of private Linux namespaces, without root. Ctrl-C ends the run early and "
      "checks\n"
      "it; a second Ctrl-C also skips the final reads. Nothing keeps running afterwards.\n"
      "Exit: 0 valid, 1 invalid, 2 unknown or vacuous, 130 interrupted by Ctrl-C, whatever the\n"
      "verdict, 254 bad usage, 255 the environment failed and no violation was found before.\n\n"
      "Examples:\n"
      "  cleave test raft\n"
      "  cleave test postgres --setup 'pgbench -i' --run 'pgbench -T 60' --check ./balance.sh\n"
      "  cleave test directory --run './prog {data}' --check './check {data} {lines}'\n"
      "  cleave test raft --bug stale-read --nemesis partition:leader --time-limit 2m\n"
      "  cleave test etcd --workload append --nemesis partition,kill,pause\n"
      "  cleave test etcd --serializable --seed 7\n"
      "  cleave test redis-sentinel --nodes 3 --workload set --wait 2\n"
      "  cleave test postgres --workload append --isolation repeatable-read\n"
      "  cleave test postgres --connect postgresql://me@db1/scratch --workload append\n"
      "  cleave test s3 --connect https://s3.example.com/bucket\n"
      "  cleave test example-store --nemesis partition --set quorum=2\n"
      "  cleave test --target mystore.json --nemesis partition\n"
      "  cleave test raft --schedule store/latest/schedule.json");
  command->callback([action, request, suite] {
    *action = [request, suite] { return RunOneTest(*request, *suite); };
  });
}

}  // namespace cleave
