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
bool IsOnlyAFigure(const CheckResult& check) {
  return check.verdict == Verdict::kValid && CheckNamed(check.checker).Has(CheckInfo::kFigures);
}

}  // namespace

std::string RenderCheckers(const ReportInput& input) {
  const Judgement& results = input.results;
  if (results.results.empty()) {
    return "<p class=\"note\">This run was not judged: it has no results.</p>";
  }
  std::vector<Row> rows;
  for (const CheckResult& check : results.results) {
    rows.push_back(
        {"<b>" + Escape(check.checker) + "</b>",
         IsOnlyAFigure(check) ? Span("quiet", "measured")
                              : VerdictBadge(check.ending() == CheckEnding::kDoesNotApply
                                                 ? "skipped"
                                                 : VerdictName(check.verdict)),
         WithCode(check.reason),
         Labelled("Anomalies", check.anomaly_count == 0 ? "none" : Grouped(check.anomaly_count))});
  }
  return AsCards(
      Table({"Checker", "Verdict", "Reason", "Anomalies"}, rows, "Verdicts of all checkers"));
}

}  // namespace cleave
