// See replay_states.h.
#include "harness/commands/cli/replay_states.h"

#include <iostream>

#include "harness/base/format.h"
#include "harness/base/shared_text.h"
#include "harness/cluster/processes/private_namespaces.h"
#include "harness/commands/cli/rerun.h"
#include "harness/commands/cli/result/command_result.h"
#include "harness/commands/cli/test_arguments.h"
#include "harness/controller/directory/private_place.h"
#include "harness/controller/run_on_directory.h"
#include "harness/record/findings/accepted.h"
#include "harness/verdict/judge_directory.h"
#include "reports/facts.h"
#include "reports/html.h"

namespace cleave {
namespace {

/// The run's options, with the changes after `--`.
Plan PlanOfStates(const RerunArguments& arguments, const TestOptions& recorded) {
  const TestRequest changes = ParseTestChanges(arguments.changes);
  const auto judging = recorded.dump.empty() ? &TestOptions::check : &TestOptions::dump;
  for (const auto& [option, text] : changes.given()) {
    if (option->Sets(judging) || option->Sets(&TestOptions::folder)) continue;
    RefuseRunWithStates(
        arguments.run,
        Format("a replay only checks the kept states, so --{} would change nothing", option->name));
  }
  if (recorded.command.size() < 3)
    throw UsageError(Format("{} has no recorded command", arguments.run));
  const TestRequest stored = ParseTestWords({recorded.command.begin() + 2, recorded.command.end()});
  const auto executed = [&](const GivenOption& given) {
    return given.option->Sets(judging) && !changes.Mentions(given);
  };
  const Plan plan = PlanOfTestRequest(stored.With(changes));
  TakeCommandsOfRun(arguments.run, stored.Edited(executed), arguments.yes);
  return plan;
}

}  // namespace

bool IsRunWithStates(const std::filesystem::path& run) {
  std::error_code none;
  return exists(run / kStatesFile, none);
}

void RefuseRunWithStates(const std::filesystem::path& run, const std::string& why) {
  const std::optional<TestRecord> test = TestRecordFromJson(ReadJson(run / "test.json"));
  throw UsageError(why + (test ? Format(". To test the program again:\n  {}",
                                        Printable(CommandLine(test->options.command)))
                               : ""));
}

int ReplayStates(const RerunArguments& arguments) {
  const RecordedRun run = ReadRun(arguments.run);
  if (!IsRunOnDirectory(run)) throw UsageError(Format("{} has no test.json", arguments.run));
  if (arguments.compare || arguments.on_failure == "hold") {
    RefuseRunWithStates(run.directory, "a kept state has neither a build to compare nor a server");
  }
  std::vector<std::string> headlines;
  std::vector<std::filesystem::path> folders;
  size_t place = 0;
  for (const CrashFinding& finding :
       DirectoryRecordFromJson(ReadJson(run.directory / kStatesFile)).findings) {
    const std::filesystem::path folder = SavedState(run.directory, ++place);
    if (!exists(folder / "lines") || IsAccepted(finding, run.test->options.known)) continue;
    folders.push_back(folder);
    headlines.push_back(finding.headline);
  }
  if (folders.empty())
    RefuseRunWithStates(run.directory,
                        "this run has kept no failed state that the check can judge");
  const Plan plan = PlanOfStates(arguments, run.test->options);
  const size_t kept = folders.size(), runs = arguments.runs_given ? arguments.runs : 1;
  for (size_t i = kept; i < kept * runs; ++i) folders.push_back(folders[i % kept]);

  const std::filesystem::path mount_point = MakeMountPointOfPlaces();
  SharedText failures;
  const auto check_all = [&] {
    size_t number = 0, failed = 0, passed = 0;
    std::string text;
    for (const auto& [check, difference] : CheckStatesAgain(plan.options, mount_point, folders)) {
      failed += check.Refutes(/*asks_store=*/false) || !difference.empty();
      passed += check.Succeeded() && difference.empty();
      const std::string ending = check.Succeeded() ? "passed." : check.Ending() + check.Quote();
      text += Format("  {}\n    {}\n", headlines[number++ % kept],
                     difference.empty() ? Format("The check {}", ending) : difference);
    }
    if (arguments.quiet) text.clear();
    std::cout << Printable(text) << "The check failed on " << failed << " of "
              << CountOf(number, "kept state") << "." << std::endl;
    failures.Set(std::to_string(failed));
    return failed > 0 ? 1 : passed == number ? 0 : 2;
  };
  const int code = EnterPrivateNamespaces([&] {
    try {
      return check_all();
    } catch (const std::exception& error) {
      std::cerr << "cleave: " << error.what() << "\n";
      return kEnvironment;
    }
  });
  if (!JsonWasAsked()) return code;
  CommandEnd end = code == 1 ? EndOfRun({code, false, run.directory}) : CommandEnd{code};
  const size_t failed = std::strtoull(failures.Get().c_str(), nullptr, 10);
  PrintJsonResult(ResultOfRuns(end, nullptr, folders.size(), failed));
  return code;
}

}  // namespace cleave
