// See rerun.h.
#include "harness/commands/cli/rerun.h"

#include <sys/mman.h>

#include <iostream>
#include <thread>

#include "harness/base/consent.h"
#include "harness/base/duration.h"
#include "harness/base/format.h"
#include "harness/base/piped.h"
#include "harness/base/suggest.h"
#include "harness/base/words.h"
#include "harness/base/write_file.h"
#include "harness/commands/cli/suites/suite_console.h"
#include "harness/commands/cli/suites/suite_rows.h"
#include "harness/commands/cli/test_arguments.h"
#include "harness/commands/shrink/terminal_lines.h"
#include "harness/commands/shrink/test_words.h"
#include "harness/controller/run_plan.h"
#include "harness/project/build/build.h"
#include "harness/project/recorded_variables.h"
#include "harness/record/logins/secrets.h"
#include "harness/record/request/run_place.h"
#include "harness/record/request/shell_lines.h"
#include "reports/facts.h"
#include "reports/html.h"
#include "targets/described_targets.h"
#include "workloads/own/workload_file.h"

namespace cleave {
namespace {

namespace fs = std::filesystem;

void RequireOutsideOf(const fs::path& run, const fs::path& output) {
  const fs::path full = fs::weakly_canonical(fs::absolute(output));
  if (*full.lexically_relative(run).begin() == "..") return;
  throw UsageError(
      Format("{} lies in the run, which stays as it is: choose another --output", output.string()));
}

/// Plans the replay, with its schedule in memory.
Plan PlanOfOriginal(const Original& original, Redactor* redact) {
  const std::string& target = original.request.options().target;
  if (IsPiped(target) || (target.ends_with(".json") && !fs::exists(target))) {
    throw UsageError(
        Format("the run's target file {} is gone. Run this in its checkout, or name it at the end: "
               "-- --target FILE",
               target));
  }
  const ScopedFd schedule(Checked(memfd_create("schedule", MFD_CLOEXEC), "memfd_create"));
  const std::string file = Format("/dev/fd/{}", schedule.get());
  WriteFile(file, ScheduleText(original.replay));
  Suite suite;
  SuiteTest& test = suite.tests.emplace_back();
  test.request = RequestOfScenario(original.request, original.replay, file);
  try {
    CheckSuiteRows(&suite);
  } catch (const UsageError& error) {
    const bool found = OnMachines(original.request.options()) &&
                       std::ranges::contains(original.words, "--failovers");
    throw UsageError(
        Format("cannot repeat the run: {}{}", error.what(),
               found ? "\n  if --failovers found the coordinators, name them in the cluster "
                       "file: see docs/failovers.md"
                     : ""));
  }
  *redact = suite.redact;
  return PlanOfRequest(test.request);
}

/// Anybody may have sent the run, so its workload is executed only with consent. The original file
/// is preferred while it is unchanged, because it may need more than the run has stored.
void ChooseWorkloadOfRun(bool yes, Original* original) {
  fs::path file = original->request.options().workload;
  if (!IsWorkloadPath(file)) return;
  const auto stored = StoredWorkloadFile(original->directory);
  if (stored && !IsUnchanged(*stored, file)) file = stored->path;
  RequireConsent({Format("execute the code of the run's workload, {}", Printable(file.string()))},
                 yes);
  original->request.Set(&TestOptions::workload, file);
}

/// The recorded options. It takes from the changes only what the run could not store: secrets, and
/// the new place of a file that is gone.
TestRequest RequestOfOldBuild(const Original& original, const TestRequest& recorded,
                              const TestRequest& changes) {
  if (original.result.anomalies.empty()) {
    throw UsageError("--compare needs a run that has failed, and this one has no anomaly");
  }
  const TestRequest lost = recorded.Edited([](const GivenOption& given) {
    const bool file = given.option->Sets(&TestOptions::target) && IsTargetFile(given.text);
    return given.text.contains(kRedacted) || (file && !fs::exists(given.text));
  });
  const TestRequest restored =
      changes.Edited([&lost](const GivenOption& given) { return lost.Mentions(given); });
  TestRequest request =
      FixedRequest(recorded, restored, original.as_run.ends_itself).With(FailoverRequest(recorded));
  // The user consents to the code and the machines of the new build only.
  const TestOptions &before = request.options(), &after = original.request.options();
  if (changes.Has(&TestOptions::workload) || before.beside != after.beside ||
      before.requests != after.requests || before.cluster != after.cluster ||
      before.connect != after.connect || before.fault_inject != after.fault_inject) {
    throw UsageError(
        "--compare needs the same workload, faults and machines for both builds: change only the "
        "store, as with --bin, --release, --set or --target");
  }
  request.Set(&TestOptions::workload, after.workload);
  return request;
}

std::string HelpOfChanges() {
  std::vector<std::string> own;
  for (const TestOption& row : TestOptionTable()) {
    if (row.Is(TestOption::kEachRun)) own.push_back("--" + row.name);
  }
  return Format(
      "after --: options of `cleave test` that replace the run's, such as --bin, --set or "
      "--target; an empty value removes one; these are set for each run, and cannot be given: {}",
      Join(own));
}

/// Runs mostly wait, so there may be more than cores.
size_t RerunJobs(const RerunArguments& arguments, bool shared) {
  if (shared && arguments.jobs > 1) {
    std::cerr << "cleave: note: one job, because the runs share their machines\n";
  }
  if (shared) return 1;
  if (arguments.jobs > 0) return arguments.jobs;
  constexpr size_t kMostOfComparison = 32;
  const size_t cores = std::thread::hardware_concurrency();
  if (arguments.compare) return std::min(2 * cores + 1, kMostOfComparison);
  return cores > 1 ? 4 : 2;  // Shrinking decides between its batches, so larger ones are wasted.
}

}  // namespace

void TakeCommandsOfRun(const fs::path& run, const TestRequest& executed, bool yes) {
  constexpr size_t kMostNamed = 12;
  const MissingVariables missing = VariablesMissingHere(run);
  std::vector<std::string> actions, names;
  for (const auto line : kShellLines) {
    if (!executed.Has(line)) continue;
    actions.push_back(Format("execute the run's --{}, {}", TestOptionOf(line).name,
                             Printable(executed.Text(line))));
  }
  for (const auto& [name, value] : missing.known) names.push_back(Printable(name));
  if (!names.empty()) actions.push_back(Format("set the run's variables {}", Join(names)));
  if (!missing.unknown.empty()) {
    const auto end = std::ranges::next(missing.unknown.begin(), kMostNamed, missing.unknown.end());
    std::cerr
        << "cleave: note: the run had variables whose values it did not store; set them if its "
        << "commands need them: " << Printable(Join({missing.unknown.begin(), end})) << "\n";
  }
  if (!actions.empty()) RequireConsent(actions, yes);
  for (const auto& [name, value] : missing.known) setenv(name.c_str(), value.c_str(), 0);
}

void PrintFitted(SuiteConsole& console, const std::string& text) {
  console.Print(LinesForTerminal(text, STDOUT_FILENO));
}

void AddRerunOptions(CLI::App* command, RerunArguments* a) {
  command
      ->add_option(
          "run", a->run,
          "the directory of a run, such as store/latest; or of a search, for its worst finding")
      ->required();
  command->add_option("changes", a->changes, HelpOfChanges());
  command->add_option("--runs", a->runs, "fresh runs that measure the failure rate")
      ->check(CLI::Range(1, 100'000))
      ->capture_default_str();
  command->add_option("--budget", a->budget, "end after this time")
      ->type_name("TIME")
      ->capture_default_str();
  command
      ->add_option("-j,--jobs", a->jobs,
                   "runs at once (default: 4; always 1 with --connect or --cluster)")
      ->check(CLI::Range(1, 256));
  command
      ->add_option(
          "--output", a->output,
          Format("a new or empty directory (default: store/{}/<UTC time>, in the run's --store)",
                 command->get_name()))
      ->type_name("DIR");
  command->add_flag("--yes,-y", a->yes,
                    "do not ask before touching other machines or a running store, or before "
                    "executing the run's workload file or commands");
  command->add_flag("--quiet", a->quiet, "print only the result");
  command->add_option("--suite-pid", a->parent)->group("");
}

Rerun PrepareRerun(const std::string& command, const RerunArguments& arguments,
                   Original* original) {
  if (arguments.parent != 0) DieWithSuite(arguments.parent);
  Rerun rerun;
  const int64_t budget = arguments.budget.empty() ? INT64_MAX : ParseDuration(arguments.budget);
  if (budget == 0) throw UsageError("--budget must be more than 0");
  const bool dated = arguments.output.empty();
  rerun.output =
      dated ? (original->store / command).lexically_normal() : fs::path(arguments.output);
  RequireOutsideOf(original->directory, rerun.output);
  if (!dated && fs::exists(rerun.output) &&
      !(fs::is_directory(rerun.output) && fs::is_empty(rerun.output))) {
    throw UsageError(
        Format("{} is not an empty directory: choose another --output", arguments.output));
  }
  const TestRequest changes = ParseTestChanges(arguments.changes);
  const TestRequest stored = ParseTestWords(original->words);
  const ProjectMove move = FindProjectMove(stored, fs::current_path());
  if (!move.from.empty()) {
    std::cerr << "cleave: note: using " << move.to.string() << " in place of the run's "
              << Printable(move.from.string()) << "\n";
  }
  const TestRequest recorded = move.Apply(stored);
  original->request = FixedRequest(recorded, changes, original->as_run.ends_itself);
  if (command == "replay") original->request = original->request.With(FailoverRequest(recorded));
  if (!changes.Has(&TestOptions::workload)) ChooseWorkloadOfRun(arguments.yes, original);
  const auto unchanged = [&](const GivenOption& given) { return !changes.Mentions(given); };
  TakeCommandsOfRun(original->directory, arguments.compare ? recorded : recorded.Edited(unchanged),
                    arguments.yes);
  if (const std::string beside = original->request.options().beside;
      IsWorkloadPath(beside) && !changes.Has(&TestOptions::beside)) {
    RequireConsent({Format("execute the code of the run's requests, {}", Printable(beside))},
                   arguments.yes);
  }
  if (!original->request.options().requests.empty() && !changes.Has(&TestOptions::requests)) {
    RequireConsent({"send the requests in the run's file, which can execute code"}, arguments.yes);
  }
  std::optional<Plan> old_plan;
  if (arguments.compare) {
    Original old = *original;
    old.request = RequestOfOldBuild(*original, recorded, changes);
    old_plan = PlanOfOriginal(old, &rerun.redact);
    rerun.old_build = old.request;
  }
  Plan& plan = rerun.plan = PlanOfOriginal(*original, &rerun.redact);
  if (old_plan) {
    rerun.builds = RequireTwoBuilds(original->directory, move, *old_plan, plan);
    old_plan->replaced_files = rerun.builds.old_files;
    plan.replaced_files = rerun.builds.new_files;
    RequireBuild(*old_plan);
  }
  RequireBuild(plan);  // All runs test this build.
  for (const std::string& note : rerun.builds.notes) {
    std::cerr << "cleave: note: " << Printable(note) << "\n";
  }
  plan.options.scope = "cleave_DATE_ID";  // Each run has another one.
  plan.options.on_failure = arguments.on_failure;
  const TestOptions& options = plan.options;
  original->shared = MayDisturbOthers(options);
  if (original->shared) {
    std::vector<std::string> actions = ActionsOf(plan);
    const std::string line = CommandLine(original->request.Words());
    actions.insert(actions.begin(), Printable(rerun.redact(Format("test many times: {}", line))));
    RequireConsent(actions, arguments.yes);
  }
  rerun.limits = {RerunJobs(arguments, original->shared), static_cast<double>(budget) / 1e9,
                  arguments.runs};
  rerun.trials.request = original->request;
  rerun.trials.wanted = original->result.anomalies;
  rerun.trials.check = CheckSuiteRows;
  rerun.trials.should_stop = SuiteConsole::Interrupted;
  rerun.trials.repeats_alone = command == "replay";
  rerun.trials.consent = original->shared;
  if (dated) rerun.output = MakeDatedDirectory(rerun.output);
  return rerun;
}

}  // namespace cleave
