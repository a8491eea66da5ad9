// See s3_rows.h.
#include "harness/commands/cli/suites/s3_rows.h"

#include <algorithm>

#include "harness/base/piped.h"
#include "harness/commands/cli/suites/suite_rows.h"
#include "harness/commands/cli/suites/suite_run.h"
#include "harness/commands/cli/test_arguments.h"
#include "harness/plan/running/connect_plan.h"
#include "targets/s3/s3_run.h"

namespace cleave {
namespace {

/// A cloud charges for each request. So a run without faults is short, and has no pauses, in which
/// no two requests would race.
void ChooseLoadOfPromise(bool has_faults, bool running, TestRequest* request) {
  constexpr int64_t kOperations = 2000, kShortTime = 8 * kSecond;
  constexpr double kRateUnderFaults = 100;
  const bool has_end = request->Has(&TestOptions::time_limit) || request->Has(&TestOptions::ops);
  const bool is_brief = !has_end && !has_faults;
  if (!has_end && (running || !has_faults)) request->Set(&TestOptions::time_limit, kShortTime);
  if (is_brief) request->Set(&TestOptions::ops, kOperations);
  if (!request->Has(&TestOptions::rate))
    request->Set(&TestOptions::rate, is_brief ? 0 : kRateUnderFaults);
}

/// The user's choice stands, and a target file of the user's may lack this one.
bool MayMixUploads(const TestRequest& request) {
  const auto mixes = [](const TargetFlag& flag) {
    return flag.name == "upload" && std::ranges::contains(flag.values, "mixed");
  };
  return !request.options().target_flags.contains("upload") &&
         std::ranges::any_of(RequireTarget(request.options())->flags, mixes);
}

/// Faults that the user has named strike all runs. A target's usual faults only test durability.
void AddTestsOfPromises(const SuiteTest& row, Suite* suite) {
  const TestOptions options = PlanOfRequest(row.request).options;
  const bool named = row.request.Has(&TestOptions::nemesis) || !options.schedule.empty() ||
                     row.request.Has(&TestOptions::sequences) || options.failovers > 0;
  const bool mixes = MayMixUploads(row.request);
  for (const S3Promise& promise : kS3Promises) {
    const std::string name = (row.name.empty() ? "" : row.name + "/") + promise.name;
    suite->promises.push_back({name, promise.words, promise.check});
    const bool has_faults = !options.nemesis.empty() && (named || promise.needs_faults);
    if (promise.needs_faults && !has_faults) {
      suite->promises.back().why_untried = "The test names no fault: see --nemesis.";
      continue;
    }
    SuiteTest& test = suite->tests.emplace_back(row);
    test.name = name;
    TestRequest& request = test.request;
    request.Set(&TestOptions::workload, promise.workload);
    request.Set(&TestOptions::consistency, promise.consistency);
    if (!has_faults && !options.nemesis.empty()) request.Set(&TestOptions::nemesis, {"none"});
    if (promise.ops_per_key > 0 && !request.Has(&TestOptions::ops_per_key))
      request.Set(&TestOptions::ops_per_key, promise.ops_per_key);
    if (mixes) request.Add(TestOptionNamed("set"), "upload=mixed");
    ChooseLoadOfPromise(has_faults, options.running, &request);
    if (!test.written.empty())
      test.written.insert(test.written.end(), {"--workload", promise.workload});
  }
}

}  // namespace

bool AsksForS3Promises(const TestRequest& request) {
  return request.Has(&TestOptions::target) && !request.Has(&TestOptions::workload) &&
         !request.Has(&TestOptions::consistency) && SpeaksS3(*RequireTarget(request.options()));
}

void AddS3Promises(Suite* suite) {
  for (SuiteTest& row : std::exchange(suite->tests, {})) {
    if (row.explore == 0 && AsksForS3Promises(row.request)) {
      if (row.expectation.expect.empty() && row.control_of.empty()) {
        AddTestsOfPromises(row, suite);
        continue;
      }
      // The command on the page must repeat this one run.
      row.request.Set(&TestOptions::workload, RequireTarget(row.request.options())->workload);
    }
    suite->tests.push_back(std::move(row));
  }
  if (!suite->promises.empty()) CheckSuiteRows(suite);
}

int TestS3Promises(const TestRequest& request) {
  const Plan plan = PlanOfTestRequest(request);
  if (IsPiped(plan.options.target) || IsPiped(plan.options.schedule) ||
      IsPiped(plan.options.cluster)) {
    throw UsageError("each promise has its own run, and a pipe can be read only once: name a file");
  }
  // A refused login or bucket ends the command, and not each of its runs.
  LookAtStore(plan);
  SuiteArguments arguments;
  arguments.store = plan.options.store;
  arguments.seed = request.Text(&TestOptions::seed);
  arguments.quiet = plan.options.quiet;
  arguments.yes = plan.options.yes;
  Suite suite;
  suite.name = plan.target->name;
  suite.tests.emplace_back().request = request.Edited([](const GivenOption& given) {
    return !given.option->Sets(&TestOptions::seed) && !given.option->Sets(&TestOptions::store) &&
           !given.option->Sets(&TestOptions::yes) && !given.option->Sets(&TestOptions::quiet);
  });
  CheckSuiteRows(&suite);
  AddS3Promises(&suite);
  return RunSuite(std::move(suite), arguments);
}

}  // namespace cleave
