// The verdict and the reason of every checker.
#include "harness/history/verdict.h"
#include "reports/facts.h"
#include "reports/html.h"
#include "reports/sections.h"

namespace cleave {

std::string RenderCheckers(const ReportInput& input) {
  const Json& checkers = ListAt(input.results, "checkers");
  if (checkers.empty()) {
    return "<p class=\"note\">This run was not judged: it has no results.</p>";
  }
  std::vector<Row> rows;
  for (const Json& checker : checkers) {
    const uint64_t anomalies = CountAt(checker, "anomaly-count");
    const bool skipped = TextAt(checker, "ending") == EndingName(CheckEnding::kDoesNotApply);
    rows.push_back({"<b>" + Escape(TextAt(checker, "checker")) + "</b>",
                    VerdictBadge(skipped ? "skipped" : TextAt(checker, "verdict")),
                    WithCode(TextAt(checker, "reason")),
                    anomalies == 0 ? "none" : Grouped(anomalies)});
  }
  return Table({"Checker", "Verdict", "Reason", "Anomalies"}, rows, "Verdicts of all checkers");
}

}  // namespace cleave
