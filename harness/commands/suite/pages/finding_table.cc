// See finding_table.h.
#include "harness/commands/suite/pages/finding_table.h"

#include <algorithm>
#include <set>

#include "harness/base/format.h"
#include "harness/base/text.h"
#include "harness/base/words.h"
#include "harness/commands/suite/pages/folding.h"
#include "reports/html.h"

namespace cleave {
namespace {

/// All is plain text.
struct FindingRow {
  std::string name, happened, runs, faults, known;
  std::string report, commands;  // addresses; an accepted finding has no commands
  std::vector<const NightRun*> seen_in = {};
  std::vector<FindingRow> below = {};
};

std::string FaultsOfRow(const SearchFinding& finding) {
  if (finding.all[0].anomaly->needs.is_null()) return "not recorded";
  const size_t calm = finding.RunsWithoutFaults();
  if (calm == finding.runs.size()) return "no fault";
  if (calm > 0) return Format("no fault in {}", CountOf(calm, "run"));
  const std::vector<std::string> common = finding.FaultsInCommon();
  return common.empty() ? "varying faults" : Join(common);
}

FindingRow RowOfFinding(const NightDigest& digest, const SearchFinding& finding,
                        const NightRun& run) {
  const auto test = std::ranges::find(digest.tests, run.test,
                                      [](const TestDigest& one) { return one.test->name; });
  const Occurrence& shown = finding.In(run);
  const SeenAnomaly& seen = *shown.anomaly;
  std::string name = seen.kind;
  if (seen.name == kCrashAnomaly && finding.severity == Severity::kNoRecovery) {
    name += ", did not recover";
  }
  const std::string bug = seen.bug.id.empty() ? "no" : Format("looks like {}", seen.bug.id);
  return {.name = digest.tests.size() > 1 ? Format("{}: {}", run.test, name) : name,
          .happened = Shorten(SentenceOf(seen), 400),
          .runs = Format("{} of {}", Grouped(finding.runs.size()), Grouped(test->runs.size())),
          .faults = FaultsOfRow(finding),
          .known = seen.ticket.empty() ? bug : "accepted",
          .report = shown.Link(),
          .commands = "",
          .seen_in = finding.runs};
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

/// One bug often breaks several checks in a run, and should not look like several bugs. So a
/// finding whose runs all have a row already goes below the first of those rows.
std::vector<FindingRow> FoldedByRun(const std::vector<FindingRow>& worst_first) {
  std::vector<FindingRow> rows;
  std::set<const NightRun*> listed;
  for (const FindingRow& finding : worst_first) {
    const size_t before = listed.size();
    listed.insert(finding.seen_in.begin(), finding.seen_in.end());
    if (listed.size() > before) {
      rows.push_back(finding);
      continue;
    }
    const auto shares_a_run = [&finding](const FindingRow& row) {
      return std::ranges::find_first_of(row.seen_in, finding.seen_in) != row.seen_in.end();
    };
    std::ranges::find_if(rows, shares_a_run)->below.push_back(finding);
  }
  return rows;
}

/// The cells in which a finding differs from the row above it: " (1 of 9 runs; accepted)".
std::string DifferingCells(const FindingRow& finding, const FindingRow& row) {
  std::vector<std::string> cells;
  if (finding.runs != row.runs) cells.push_back(Format("{} runs", finding.runs));
  if (finding.faults != row.faults) cells.push_back(Format("after: {}", finding.faults));
  if (finding.known != row.known) {
    cells.push_back(finding.known == "no" ? "not known" : finding.known);
  }
  return cells.empty() ? "" : Format(" ({})", Join(cells, "; "));
}

std::string HappenedHtml(const FindingRow& row) {
  std::string html =
      Format("{} <a href=\"{}\">Report</a>", WithCode(row.happened), Escape(row.report));
  if (!row.commands.empty()) html += Format(" <a href=\"{}\">Commands</a>", row.commands);
  return html;
}

}  // namespace

std::string FindingTableHtml(const NightDigest& digest) {
  std::vector<Row> rows;
  for (const FindingRow& row : FoldedByRun(RowsOfFindings(digest))) {
    std::string happened = HappenedHtml(row);
    for (const FindingRow& other : row.below) {
      happened += Format("<div class=\"quiet\">Also <b>{}</b>{}: {}</div>", Escape(other.name),
                         Escape(DifferingCells(other, row)), HappenedHtml(other));
    }
    const std::string name = Format("<b>{}</b>", Escape(row.name));
    rows.push_back({name, happened, Labelled("Runs", row.runs),
                    Labelled("After", Escape(row.faults)), Labelled("Known", Escape(row.known))});
  }
  if (rows.empty()) return "";
  const Row header = {"Finding", "What happened", "Runs", "After", "Known"};
  return Format("<div class=\"findings\">{}</div>",
                AsCards(Table(header, rows, "The worst finding comes first")));
}

std::string FindingTableText(const NightDigest& digest, bool terminal) {
  std::vector<FindingRow> rows = RowsOfFindings(digest);
  if (rows.empty()) return "";
  if (terminal) rows = FoldedByRun(rows);
  rows.insert(rows.begin(), {"finding", "", "runs", "after", "known", "", ""});
  std::vector<std::string> lines(rows.size());
  for (const auto column : {&FindingRow::name, &FindingRow::runs, &FindingRow::faults}) {
    size_t width = 0;
    for (const FindingRow& row : rows) width = std::max(width, CountCharacters(row.*column));
    for (size_t i = 0; i < rows.size(); ++i) {
      const std::string& cell = rows[i].*column;
      lines[i] += Format("  {}{}", cell, std::string(width - CountCharacters(cell), ' '));
    }
  }
  std::string text = "\n";
  for (size_t i = 0; i < rows.size(); ++i) {
    text += Format("{}  {}\n", lines[i], rows[i].known);
    // A sentence is too long for a column.
    if (i > 0) text += Format("      {}\n", WithReplaced(rows[i].happened, '\n', ' '));
    for (const FindingRow& other : rows[i].below) {
      text += Format("      Also {}{}: {}\n", other.name, DifferingCells(other, rows[i]),
                     WithReplaced(other.happened, '\n', ' '));
    }
  }
  return Printable(text) + "\n";
}

}  // namespace cleave
