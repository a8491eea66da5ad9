// The verdict and the reason of every checker, and its warnings about the history.
#include "harness/history/verdict.h"
#include "reports/facts.h"
#include "reports/html.h"
#include "reports/sections.h"

namespace cleave {
namespace {

/// Warnings about outcomes in the history that look wrong. They may explain an anomaly that the
/// store did not cause.
std::string Doubts(const Json& checker) {
  std::string notes;
  for (const Json& found : ListAt(At(checker, "data"), "lint")) {
    notes += "<p class=\"note\"><b>" + Escape(TextAt(checker, "checker")) + ", " +
             Escape(TextAt(found, "name")) + "</b>: " + Escape(TextAt(found, "text")) + "</p>";
  }
  return notes;
}

}  // namespace

std::string RenderCheckers(const ReportInput& input) {
  const Json& checkers = ListAt(input.results, "checkers");
  if (checkers.empty()) {
    return "<p class=\"note\">This run was not judged: it has no results.</p>";
  }
  std::vector<Row> rows;
  std::string notes;
  for (const Json& checker : checkers) {
    const uint64_t anomalies = CountAt(checker, "anomaly-count");
    const bool skipped = TextAt(checker, "ending") == EndingName(CheckEnding::kDoesNotApply);
    rows.push_back({"<b>" + Escape(TextAt(checker, "checker")) + "</b>",
                    VerdictBadge(skipped ? "skipped" : TextAt(checker, "verdict")),
                    WithCode(TextAt(checker, "reason")),
                    anomalies == 0 ? "none" : Grouped(anomalies)});
    notes += Doubts(checker);
  }
  return Table({"Checker", "Verdict", "Reason", "Anomalies"}, rows, "Verdicts of all checkers") +
         notes;
}

}  // namespace cleave
