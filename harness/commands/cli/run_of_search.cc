// The choice depends only on the search, so that a comparison finds what `shrink` has made of it.
#include "harness/commands/cli/run_of_search.h"

#include <algorithm>
#include <iostream>

#include "harness/base/bad_usage.h"
#include "harness/base/format.h"
#include "harness/base/suggest.h"
#include "harness/base/words.h"
#include "harness/commands/suite/night_directory.h"
#include "reports/html.h"

namespace cleave {
namespace {

/// All occurrences of the findings, the worst finding first, and in it the run that was shrunk.
std::vector<Occurrence> OccurrencesInOrder(const std::vector<SearchFinding>& findings) {
  std::vector<Occurrence> ordered;
  for (const SearchFinding& finding : findings) {
    std::vector<Occurrence> all = finding.all;
    std::ranges::stable_partition(all, [&](const auto& one) { return finding.ShrunkIn(*one.run); });
    ordered.append_range(all);
  }
  return ordered;
}

Occurrence OccurrenceNamed(const std::string& wanted, const std::vector<Occurrence>& occurrences) {
  std::vector<std::string> names;
  for (const Occurrence& one : occurrences) {
    const SeenAnomaly& seen = *one.anomaly;
    if (wanted.empty() || seen.name == wanted || seen.kind == wanted) return one;
    if (!std::ranges::contains(names, seen.name)) names.push_back(seen.name);
  }
  throw UsageError(UnknownWord("anomaly of this search", wanted, names));
}

}  // namespace

void ChooseRunOfSearch(RerunArguments* arguments) {
  const std::filesystem::path folder = arguments->run;
  std::error_code absent;
  if (exists(folder / "shrink.json", absent) && exists(folder / "run", absent)) {
    arguments->run = folder / "run";
    return;
  }
  if (!IsNight(folder)) return;
  const Night night = ReadNight(folder);
  if (!IsSearch(night)) {
    throw UsageError(
        Format("{} has the runs of a suite. Name one of those in its runs/", arguments->run));
  }
  std::vector<const NightRun*> runs;
  runs.reserve(night.runs.size());
  for (const NightRun& run : night.runs) runs.push_back(&run);
  const std::vector<SearchFinding> findings = FindingsOfSearch(runs);
  if (findings.empty()) {
    throw UsageError(Format(
        "the search in {} has no finding, or only accepted ones. Name one of the runs in its runs/",
        arguments->run));
  }
  const Occurrence chosen = OccurrenceNamed(arguments->anomaly, OccurrencesInOrder(findings));
  arguments->run = folder / chosen.run->first.directory;
  arguments->anomaly = WordForShrink(chosen);
  if (arguments->quiet) return;
  const std::string which = findings.size() == 1
                                ? "the search's finding"
                                : Format("one of {}", CountOf(findings.size(), "finding"));
  std::cerr << "cleave: note: taking " << which << ", "
            << Printable(Format("{}, from {}", chosen.anomaly->kind, arguments->run)) << "\n";
}

}  // namespace cleave
