// See suite_rows.h.
#include "harness/commands/cli/suites/suite_rows.h"

#include <cmath>

#include "harness/base/consent.h"
#include "harness/base/format.h"
#include "harness/base/suggest.h"
#include "harness/commands/cli/test_arguments.h"
#include "harness/controller/run_plan.h"
#include "harness/history/verdict_words.h"
#include "harness/plan/running/connect_plan.h"
#include "harness/plan/running/remote_look.h"
#include "harness/record/directory_record.h"
#include "harness/record/logins/secrets.h"
#include "harness/record/request/run_place.h"
#include "harness/record/request/shell_lines.h"
#include "harness/record/test_record.h"
#include "targets/described_targets.h"
#include "targets/registry.h"
#include "workloads/own/workload_file.h"

namespace cleave {
namespace {

/// Descriptions, schedules and programs beside the suite file are found from every directory.
/// Commands run beside it.
TestRequest WithPathsFrom(const std::filesystem::path& folder, TestRequest request) {
  if (request.Has(&TestOptions::run) && !request.Has(&TestOptions::folder))
    request.Set(&TestOptions::folder, ".");
  return request.Edited([&folder](GivenOption& given) {
    const bool workload =
        given.option->Sets(&TestOptions::workload) || given.option->Sets(&TestOptions::beside);
    const bool name = (given.option->Sets(&TestOptions::target) && !IsTargetFile(given.text)) ||
                      (workload && !IsWorkloadPath(given.text));
    std::error_code absent;
    if (given.option->Is(TestOption::kPath) && !name && !given.text.empty() &&
        exists(folder / given.text, absent)) {
      given.text = folder / given.text;
    }
    return true;
  });
}

void SetTimes(const TestOptions& options, SuiteTest* test) {
  constexpr double kToStartAndJudge = 600, kWithoutTimeLimit = 6 * 3600;
  constexpr double kLongestTrial = 900;
  const double limit = std::max(static_cast<double>(options.time_limit) / 1e9,
                                test->explore > 0 ? kLongestTrial : 0);
  const double paced = options.rate > 0 ? static_cast<double>(options.ops) / options.rate : 0;
  test->estimate =
      1 + (limit > 0 && options.ops > 0 ? std::min(limit, paced) : std::max(limit, paced));
  // Beside the store, --setup, three checks and the last --run each have the recovery time.
  const double waits = options.run.empty() ? 1 : 6;
  if (test->timeout == 0) {
    test->timeout = (limit > 0 ? 2 * limit : 2 * paced + kWithoutTimeLimit) +
                    waits * static_cast<double>(options.recovery_time) / 1e9 + kToStartAndJudge;
  }
  test->estimate = std::min(test->estimate, test->timeout);
}

void AddSecretsOfValue(const std::string& text) {
  const size_t equals = text.find('=');
  if (equals < text.find(' ') && IsSecretName(text.substr(0, equals))) {
    return AddSecret(text.substr(equals + 1));
  }
  for (const std::string& secret : SecretsIn(text)) AddSecret(secret);
}

/// From "password=x" to "password=***". A text comes before its own prefixes.
using HiddenSettings = std::map<std::string, std::string, std::greater<>>;

/// Redact leaves very short secrets alone, so these are recognised by the name of their setting.
void AddHiddenSettings(const TestOptions& options, HiddenSettings* settings) {
  TestRecord record;
  record.options = options;
  RedactRecord(&record);
  if (!options.connect.empty()) (*settings)[Redact(options.connect)] = record.options.connect;
  for (const auto flags : {&TestOptions::target_flags, &TestOptions::upgrade_flags}) {
    for (const auto& [name, value] : options.*flags) {
      const std::string hidden = (record.options.*flags).at(name), setting = name + "=";
      if (hidden != Redact(value)) (*settings)[setting + Redact(value)] = setting + hidden;
    }
  }
}

std::string RedactSettings(const HiddenSettings& settings, std::string text) {
  for (const auto& [plain, hidden] : settings) {
    for (size_t at = 0; (at = text.find(plain, at)) != std::string::npos; at += hidden.size()) {
      text.replace(at, plain.size(), hidden);
    }
  }
  return text;
}

}  // namespace

Plan PlanOfRequest(const TestRequest& request) {
  for (const auto& [option, text] : request.given()) {
    if (option->Sets(&TestOptions::seed))
      throw UsageError("the suite sets --seed; for a fixed one, write \"seeds\": [7]");
    if (option->Sets(&TestOptions::store))
      throw UsageError("the suite sets --store; give it --output");
  }
  return PlanOfTestRequest(request);
}

Plan PlanOfRow(const std::vector<std::string>& words) {
  return PlanOfRequest(ParseTestWords(words));
}

std::vector<KnownBug> KnownBugsOf(const TargetInfo& target) {
  if (target.stack.empty()) return ReadKnownBugs(TargetsFolder(), target.name);
  std::vector<StoreInStack> stores;
  for (const StackRole& role : target.stack) {
    const auto serves = [&role](const NodeRole& one) {
      return one.clients && one.name == role.name;
    };
    if (!role.store) continue;
    stores.push_back({role.name, role.words, static_cast<size_t>(role.nodes),
                      std::ranges::any_of(target.roles, serves)});
  }
  return ReadKnownBugsOfStack(TargetsFolder(), stores);
}

void CheckSuiteRows(Suite* suite) {
  constexpr size_t kMostErrors = 20;
  std::vector<std::string> errors;
  HiddenSettings settings;
  std::map<std::string, std::shared_ptr<const std::vector<KnownBug>>> bugs;  // by target
  for (SuiteTest& test : suite->tests) {
    const bool from_file = test.request.given().empty();
    try {
      SearchOptions* search = test.explore > 0 ? &test.search_options : nullptr;
      if (from_file)
        test.request = WithPathsFrom(test.beside, ParseTestWords(test.written, search));
      for (const auto& [option, text] : test.request.given()) {
        // A shell line may begin with a variable, and then the rest of it is no secret.
        if (option->Is(TestOption::kSecret) && !IsShellLine(*option)) AddSecretsOfValue(text);
      }
      const Plan plan = PlanOfRequest(test.request);
      const TestOptions& options = plan.options;
      if (test.explore > 0 && TestsDirectory(options))
        throw UsageError("`cleave test directory` tries every crash by itself, so use that");
      if (options.on_failure == "hold")
        throw UsageError("nobody attends these runs; use `cleave replay RUN --on-failure hold`");
      auto& of_target = bugs[plan.target->name + Join(StoresOfStack(*plan.target))];
      if (of_target == nullptr) {
        of_target = std::make_shared<std::vector<KnownBug>>(KnownBugsOf(*plan.target));
      }
      test.expectation.bugs = of_target;
      test.expectation.arguments = Join(test.request.Words(), " ");
      test.expectation.names_faults = test.request.Has(&TestOptions::nemesis);
      AddHiddenSettings(options, &settings);
      SetTimes(options, &test);
      if (test.request.Has(&TestOptions::nemesis) && options.nemesis.size() == 1 &&
          options.packages.empty()) {
        test.fault = options.nemesis[0];
      }
      // The look at a running store counts the connections and the room of one run only.
      test.alone = !IsLocal(options) || (test.explore > 0 && !options.fault_inject.empty());
    } catch (const UsageError& error) {
      // The error may quote any word, and a password may stand in the wrong place.
      for (const std::string& word : test.written) AddSecretsOfValue(word);
      if (!from_file) throw UsageError(Redact(error.what()));
      errors.push_back(Format("test '{}': {}", test.name, error.what()));
      if (errors.size() == kMostErrors) break;
    }
  }
  // No secret is added after this, so the threads of the runs may read the list.
  suite->redact = [settings](const std::string& text) {
    return RedactSettings(settings, Redact(text));
  };
  if (errors.empty()) return;
  throw UsageError(Format("nothing was run, because the suite has errors:\n{}",
                          suite->redact(Join(errors, "\n"))));
}

void RequireSuiteConsent(Suite* suite, bool yes) {
  std::vector<std::string> actions;
  double requests = 0;
  for (SuiteTest& test : suite->tests) {
    Plan plan = PlanOfRequest(test.request);
    if (plan.options.yes || test.agreed) continue;
    plan.options.scope = "cleave_DATE_ID";  // Each run has another one.
    LookAtMachines(&plan);
    const std::vector<std::string> of_row = ActionsOf(plan);
    const size_t runs = test.seeds.empty() ? test.fresh_seeds : test.seeds.size();
    if (const double one = RequestsToBucket(plan); one > 0)
      requests += test.explore > 0 ? INFINITY : one * static_cast<double>(runs);
    if (!of_row.empty()) test.request.Set(&TestOptions::yes, true);
    for (const std::string& action : of_row) {
      if (!std::ranges::contains(actions, action)) actions.push_back(action);
    }
  }
  if (requests > 0 && std::isfinite(requests))
    actions.push_back(
        Format("send up to about {} requests in all", Grouped(std::llround(requests))));
  if (!actions.empty()) RequireConsent(actions, yes);
}

}  // namespace cleave
