// cleave compare: puts the figures of several runs side by side.
#include <filesystem>
#include <iostream>
#include <set>

#include "harness/base/suggest.h"
#include "harness/base/write_file.h"
#include "harness/commands/cli/check/check_paths.h"
#include "harness/commands/cli/commands.h"
#include "harness/commands/cli/optimised_program.h"
#include "harness/controller/results/run_results.h"
#include "harness/record/run_directory.h"
#include "reports/comparison/comparison.h"
#include "reports/screen/fit_verdict.h"

namespace cleave {
namespace {

namespace fs = std::filesystem;

struct CompareArguments {
  std::vector<std::string> runs;
  bool markdown = false;
  std::string output = "compare.html";
};

/// Whether the checkers measured what the comparison shows. Results of older versions lack it.
bool HasFigures(const Judgement& results) { return !FiguresOf(results).answers_per_second.empty(); }

/// Judges the run in memory if nobody has done it, or an older version did.
Judgement ResultsOf(const fs::path& directory) {
  Judgement results = JudgementFromJson(ReadJson(directory / "results.json"));
  if (HasFigures(results)) return results;
  std::cerr << "cleave: note: " << directory.string()
            << " has no figures yet, so it is judged now; `cleave check` would keep them\n";
  const RecordedRun run = ReadRun(directory);
  return JudgeAndSummarize(run, JudgesOf(run));
}

/// Reads each run once, even if it is named twice, for example by a link to the latest.
std::vector<ComparedRun> ReadRuns(const CompareArguments& arguments) {
  std::vector<fs::path> directories;
  std::set<fs::path> known;
  const std::vector<std::string> paths = ExpandPaths(arguments.runs, false);
  RequireSpeedFor(paths);
  for (const std::string& path : paths) {
    if (path == "-" || !fs::is_directory(path) || !IsRun(path)) {
      throw UsageError(path + " is not a run directory of Cleave's, so it cannot be compared");
    }
    if (known.insert(fs::canonical(path)).second) directories.emplace_back(path);
  }
  if (directories.size() < 2) throw UsageError("name two runs at least: one is nothing to compare");
  const fs::path page = fs::absolute(arguments.output).parent_path();
  std::vector<ComparedRun> runs;
  for (const fs::path& directory : directories) {
    const auto test = TestRecordFromJson(ReadJson(directory / "test.json"));
    if (!test) {
      throw UsageError(directory.string() + " has no test.json of Cleave's, which says what ran");
    }
    const fs::path report = fs::canonical(directory) / "report.html";
    const std::string link = fs::exists(report) ? fs::relative(report, page).string() : "";
    runs.push_back({directory.string(), *test, ResultsOf(directory), link});
  }
  return runs;
}

int CompareRuns(const CompareArguments& arguments) {
  const std::vector<ComparedRun> runs = ReadRuns(arguments);
  const Comparison comparison = Compare(runs);
  std::cout << (arguments.markdown ? ComparisonMarkdown(comparison)
                : PrintsToScreen() ? ComparisonText(Compare(runs, /*brief=*/true))
                                   : ComparisonText(comparison))
            << std::flush;
  ReplaceFile(arguments.output, ComparisonPage(comparison, runs));
  std::cerr << "  page: " << arguments.output << "\n";
  return 0;
}

}  // namespace

void AddCompare(CLI::App& app, Action* action) {
  CLI::App* command = app.add_subcommand(
      "compare", "Put runs side by side: what held, what each fault did, how fast they were");
  auto arguments = std::make_shared<CompareArguments>();
  command->add_option("runs", arguments->runs, "two run directories or more; quoted globs work")
      ->required();
  command->add_flag("--markdown", arguments->markdown, "print a Markdown table, for documents");
  command->add_option("--output", arguments->output, "where to write the page")
      ->capture_default_str();
  command->footer(
      "Finds out what differs between the runs, and heads the columns by it. Runs that differ "
      "only\n"
      "in their seeds share a column. Exit: 0, whatever the verdicts of the runs are.\n\n"
      "Examples:\n"
      "  cleave compare store/raft-register/latest store/etcd-register/latest\n"
      "  cleave compare --markdown 'store/*-register/2*' > comparison.md");
  command->callback(
      [action, arguments] { *action = [arguments] { return CompareRuns(*arguments); }; });
}

}  // namespace cleave
