// The frames of the charts. assets/charts.js draws them from the columns at the end of the page,
// for the same time range as the timeline.
#include "harness/base/format.h"
#include "harness/record/recorded_command.h"
#include "reports/facts.h"
#include "reports/html.h"
#include "reports/sections.h"

namespace cleave {
namespace {

std::string ChartFrame(const std::string& name, const std::string& title,
                       const std::string& attributes = "") {
  return Format(
      "<h4>{}</h4><canvas id=\"{}-canvas\" class=\"chart\" role=\"img\" "
      "aria-label=\"{}\"{}></canvas>",
      title, name, title, attributes);
}

std::string LagChartFrame(const ReportInput& input) {
  const Judgement& results = input.results;
  const CheckResult* const lag = results.Find("lag");
  if (lag == nullptr || !lag->data.contains("series")) return "";
  return ChartFrame("lag", "Lag: the age of the writes that reads found (dots) or missed (crosses)",
                    Format(" data-series=\"{}\"", Escape(DumpJson(lag->data["series"]))));
}

}  // namespace

std::string RenderCharts(const ReportInput& input) {
  constexpr size_t kFewestOperations = 50;  // The timeline shows fewer ones better.
  if (input.history.operations().size() < kFewestOperations) return "";
  if (!Clock(input.history).has_times()) return "";
  if (HasExchanges(input.history)) {
    return Format("<p class=\"legend\">{}</p>{}",
                  Span("quiet", "Shaded areas are faults. An error is an answer too."),
                  ChartFrame("throughput", "Answers of the store per second, approximately",
                             " data-answers"));
  }
  const std::string latency = CountMismatches(input.history) == 0
                                  ? "Latency"
                                  : "Latency; a cas that met another value counts as ok";
  return Format(
      "<p class=\"legend\">{}{}{}{}</p>{}{}{}", Span("outcome ok", "ok"),
      Span("outcome fail", "fail"), Span("outcome info", "info"),
      Span("quiet", "Shaded areas are faults. Hatched areas end when every node has answered."),
      ChartFrame("latency", latency), ChartFrame("throughput", "Operations completed per second"),
      LagChartFrame(input));
}

}  // namespace cleave
