// cleave report: writes report.html and junit.xml of a recorded run again.
#include <filesystem>
#include <iostream>

#include "harness/base/suggest.h"
#include "harness/commands/cli/commands.h"
#include "harness/commands/cli/optimised_program.h"
#include "harness/controller/results/run_results.h"
#include "harness/record/run_directory.h"
#include "harness/verdict/judge_failovers.h"

namespace cleave {
namespace {

int Report(const std::string& directory) {
  if (!IsRun(directory)) {
    throw UsageError(directory + " is not a run directory of Cleave's. For another history: " +
                     "cleave check --report FILE " + directory);
  }
  RequireSpeedFor({directory});
  const RecordedRun run = ReadRun(directory);
  const Json results = ReadJson(run.directory / "results.json");
  // A run that crashed was never judged. One of another tool may suggest no model to judge it by.
  const std::vector<std::string> problems =
      results.is_null() && !CheckersOf(run).empty()
          ? WriteResults(run, JudgeAndSummarize(run, JudgesOf(run)))
          : WriteReports(run, WithFailoverTable(run, JudgementFromJson(results, run.history)));
  for (const std::string& problem : problems) std::cerr << "cleave: " << problem << "\n";
  if (!problems.empty()) return 255;
  std::cout << (run.directory / "report.html").string() << "\n";
  return 0;
}

}  // namespace

void AddReport(CLI::App& app, Action* action) {
  CLI::App* command =
      app.add_subcommand("report", "Write report.html and junit.xml of a recorded run again");
  auto directory = std::make_shared<std::string>();
  command->add_option("run", *directory, "a run directory")->required();
  command->footer(
      "Checks the run first if it has no results yet. `cleave check RUN` always checks it again, "
      "even\n"
      "if results.json is damaged.\n\n"
      "Example:\n  cleave report store/latest");
  command->callback([action, directory] { *action = [directory] { return Report(*directory); }; });
}

}  // namespace cleave
