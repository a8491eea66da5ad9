// The verdict and the reason of every checker.
#include "harness/base/json_at.h"
#include "harness/history/checks.h"
#include "harness/history/verdict.h"
#include "reports/facts.h"
#include "reports/html.h"
#include "reports/sections.h"

namespace cleave {
namespace {

/// These checks pass whatever they measure, so "valid" would read as praise of the figure.
bool IsOnlyAFigure(const StoredCheck& check) {
  return check.verdict == "valid" && CheckNamed(check.name).Has(CheckInfo::kFigures);
}

}  // namespace

std::string RenderCheckers(const ReportInput& input) {
  const StoredResults results(input.results);
  if (results.checks.empty()) {
    return "<p class=\"note\">This run was not judged: it has no results.</p>";
  }
  std::vector<Row> rows;
  for (const StoredCheck& check : results.checks) {
    rows.push_back({"<b>" + Escape(check.name) + "</b>",
                    IsOnlyAFigure(check) ? Span("quiet", "measured")
                                         : VerdictBadge(check.skipped ? "skipped" : check.verdict),
                    WithCode(check.reason),
                    check.anomaly_count == 0 ? "none" : Grouped(check.anomaly_count)});
  }
  return Table({"Checker", "Verdict", "Reason", "Anomalies"}, rows, "Verdicts of all checkers");
}

}  // namespace cleave
