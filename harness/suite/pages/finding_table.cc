// See finding_table.h.
#include "harness/suite/pages/finding_table.h"

#include <algorithm>

#include "harness/base/text.h"
#include "harness/base/words.h"
#include "reports/html.h"

namespace cleave {
namespace {

/// All is plain text.
struct FindingRow {
  std::string name, happened, runs, faults, known;
  std::string report, commands;  // addresses; an accepted finding has no commands
};

std::string FaultsOfRow(const SearchFinding& finding) {
  if (finding.all[0].anomaly->needs.is_null()) return "not recorded";
  const size_t calm = finding.RunsWithoutFaults();
  if (calm == finding.runs.size()) return "no fault";
  if (calm > 0) return "no fault in " + CountOf(calm, "run");
  const std::vector<std::string> common = finding.FaultsInCommon();
  return common.empty() ? "varying faults" : Join(common);
}

FindingRow RowOfFinding(const NightDigest& digest, const SearchFinding& finding,
                        const NightRun& run) {
  const auto test = std::ranges::find(digest.tests, run.test,
                                      [](const TestDigest& one) { return one.test->name; });
  const Sighting& shown = finding.In(run);
  const SeenAnomaly& seen = *shown.anomaly;
  std::string name = seen.kind;
  if (seen.name == kCrashAnomaly && finding.severity == Severity::kNoRecovery) {
    name += ", did not recover";
  }
  const std::string bug = seen.bug.id.empty() ? "no" : "looks like " + seen.bug.id;
  return {.name = digest.tests.size() > 1 ? run.test + ": " + name : name,
          .happened = Shorten(SentenceOf(seen), 400),
          .runs = Grouped(finding.runs.size()) + " of " + Grouped(test->runs.size()),
          .faults = FaultsOfRow(finding),
          .known = seen.ticket.empty() ? bug : "accepted",
          .report = shown.Link(),
          .commands = ""};
}

std::vector<FindingRow> RowsOfFindings(const NightDigest& digest) {
  std::vector<FindingRow> rows;
  for (size_t i = 0; i < digest.groups.size(); ++i) {
    const RunGroup& group = digest.groups[i];
    if (group.finding.runs.empty()) continue;
    rows.push_back(RowOfFinding(digest, group.finding, *group.tests[0].runs[0]));
    rows.back().commands = "#" + AnchorOfGroup(i);
  }
  for (const TestDigest& test : digest.tests) {
    if (test.test->explore.budget == 0) continue;
    for (const SearchFinding& finding : FindingsOfSearch(test.runs, /*accepted=*/true)) {
      rows.push_back(RowOfFinding(digest, finding, *finding.runs[0]));
    }
  }
  return rows;
}

}  // namespace

std::string FindingTableHtml(const NightDigest& digest) {
  std::vector<Row> rows;
  for (const FindingRow& row : RowsOfFindings(digest)) {
    std::string links = "<a href=\"" + Escape(row.report) + "\">Report</a>";
    if (!row.commands.empty()) links += " <a href=\"" + row.commands + "\">Commands</a>";
    rows.push_back({"<b>" + Escape(row.name) + "</b>", WithCode(row.happened) + " " + links,
                    row.runs, Escape(row.faults), Escape(row.known)});
  }
  if (rows.empty()) return "";
  const Row header = {"Finding", "What happened", "Runs", "After", "Known"};
  return "<div class=\"findings\">" + Table(header, rows, "The worst finding comes first") +
         "</div>";
}

std::string FindingTableText(const NightDigest& digest) {
  std::vector<FindingRow> rows = RowsOfFindings(digest);
  if (rows.empty()) return "";
  rows.insert(rows.begin(), {"finding", "", "runs", "after", "known", "", ""});
  std::vector<std::string> lines(rows.size());
  for (const auto column : {&FindingRow::name, &FindingRow::runs, &FindingRow::faults}) {
    size_t width = 0;
    for (const FindingRow& row : rows) width = std::max(width, CountCharacters(row.*column));
    for (size_t i = 0; i < rows.size(); ++i) {
      const std::string& cell = rows[i].*column;
      lines[i] += "  " + cell + std::string(width - CountCharacters(cell), ' ');
    }
  }
  std::string text = "\n";
  for (size_t i = 0; i < rows.size(); ++i) {
    text += lines[i] + "  " + rows[i].known + "\n";
    // A sentence is too long for a column.
    if (i > 0) text += "      " + WithReplaced(rows[i].happened, '\n', ' ') + "\n";
  }
  return Printable(text) + "\n";
}

}  // namespace cleave
