// See night_lines.h.
#include "harness/commands/cli/suites/night_lines.h"

#include <unistd.h>

#include <iostream>

#include "harness/base/environment.h"
#include "harness/base/format.h"
#include "harness/base/json_at.h"
#include "harness/commands/cli/suites/night_history.h"
#include "harness/commands/suite/classify.h"
#include "harness/commands/suite/pages/coverage.h"
#include "harness/commands/suite/pages/night_pages.h"
#include "harness/commands/suite/results/standstill.h"
#include "harness/record/run_directory.h"
#include "reports/facts.h"
#include "reports/html.h"
#include "reports/run_figures.h"
#include "reports/screen/fit_verdict.h"
#include "reports/timeline/violation.h"

namespace cleave {
namespace {

namespace fs = std::filesystem;

std::string NightEnding(const NightDigest& digest, const fs::path& directory) {
  const auto is_finding = [](const RunGroup& group) { return !group.finding.runs.empty(); };
  std::string text = NightText(digest, isatty(STDOUT_FILENO) != 0);
  if (IsSearch(*digest.night) && std::ranges::any_of(digest.groups, is_finding)) {
    text += Format("  to accept all findings: --known {}\n", CommandLine({directory / kIdsFile}));
    const std::string compare = CommandLine({"cleave", "replay", directory, "--compare"});
    if (isatty(STDOUT_FILENO) != 0)
      text += Format("  to confirm a fix of the worst: {}\n", compare);
  }
  return Format("{}  page: {}\n", text, (directory / "index.html").string());
}

void PrintEndOfSearch(const NightDigest& digest, const fs::path& directory) {
  PrintWrapped(SearchScreen(digest));
  const fs::path folder = ShortPath(directory);
  const auto is_finding = [](const RunGroup& group) { return !group.finding.runs.empty(); };
  const auto worst = std::ranges::find_if(digest.groups, is_finding);
  if (worst != digest.groups.end()) {
    const bool shrunk = NotShrunkWords(*worst).empty();
    std::vector<std::string> next = {CleaveAsCalled(), shrunk ? "replay" : "shrink", folder};
    if (shrunk) next.emplace_back("--compare");
    std::cout << "  To accept all findings: --known " << CommandLine({folder / kIdsFile})
              << (shrunk ? "\n  Next, after your fix: " : "\n  Next: ") << CommandLine(next)
              << "\n";
  } else if (digest.exit_code == 0) {
    std::cout << "  Next: the same command with a longer --budget tries more.\n";
  }
  std::cout << "  page: " << (folder / "index.html").string() << "\n";
}

}  // namespace

std::string SuiteResultLine(const NightRun& run) {
  if (!run.explored.shrunk.is_null())
    return Printable(Format("shrinking: {}", TextAt(run.explored.shrunk, "summary"))) + "\n";
  const std::string trial = TrialInBrief(run.explored);
  return Printable(Format("{}: {}{}, seed {}{}, {}{}", StatusName(run.status), run.test,
                          trial.empty() ? "" : Format(" ({})", trial), run.seed,
                          run.alone ? Format(", repeated {}", MannerOfRepetition(run)) : "",
                          ShortTime(1000 * run.alone.value_or(run.first).seconds),
                          run.causes.empty() ? "" : ": " + run.causes[0])) +
         "\n";
}

std::string NewFindingLines(const Night& night, const NightRun& run, const fs::path& directory) {
  if (run.status != RunStatus::kFailed || NeedsRepeatAlone(run) || !run.explored.shrunk.is_null())
    return "";
  std::vector<const NightRun*> runs;
  for (const NightRun& other : night.runs) {
    if (other.test == run.test || PrintsToScreen()) runs.push_back(&other);
  }
  std::string lines;
  for (const SearchFinding& finding : FindingsOfSearch(runs)) {
    const Occurrence& first = finding.occurrences[0];
    if (first.run->seed != run.seed || first.run->test != run.test) continue;
    // The end of the night tells the finding, and a screen still has this line then.
    if (PrintsToScreen()) {
      lines += Format("found {}: {}\n", first.anomaly->kind,
                      ShortPath(directory / first.Link()).string());
      continue;
    }
    const std::string calm = IsSearch(night) ? CalmFailureWords(finding) : "";
    if (!calm.empty()) lines += Format("  {}\n", calm);
    lines += Format("  finding: {}: {}\n", first.anomaly->kind, SentenceOf(*first.anomaly));
    lines += Format("  report: {}\n", (directory / first.Link()).string());
  }
  return Printable(lines);
}

void PrintEndOfNight(const NightDigest& digest, const fs::path& directory,
                     const SuiteArguments& arguments) {
  const auto next_command = [&directory](const Occurrence& one) {
    const bool shrunk = one.run->explored.shrunk.contains("command");
    const fs::path run = ShortPath(directory) / one.run->first.directory;
    if (shrunk) return CommandLine({CleaveAsCalled(), "replay", run, "--compare"});
    std::vector<std::string> words = {CleaveAsCalled(), "shrink", run};
    if (one.anomaly != one.run->first.anomalies.data())
      words.insert(words.end(), {"--anomaly", WordForShrink(one)});
    return CommandLine(words);
  };
  if (!PrintsToScreen()) {
    std::cout << NightEnding(digest, directory);
  } else if (IsSearch(*digest.night)) {
    PrintEndOfSearch(digest, directory);
  } else {
    PrintWrapped(NightScreen(digest, next_command));
    std::cout << "  page: " << (ShortPath(directory) / "index.html").string() << "\n";
  }
  const fs::path trend = WriteTrendOfHistory(arguments);
  if (!trend.empty()) std::cout << "  trend: " << trend.string() << "\n";
  std::cout << std::flush;
}

}  // namespace cleave
