// The frame of the latency chart. assets/charts.js draws the chart from the columns at the end of
// the page, for the same time range as the timeline.
#include "reports/facts.h"
#include "reports/html.h"
#include "reports/sections.h"

namespace cleave {

std::string RenderLatency(const ReportInput& input) {
  if (input.history.operations().empty() || !Clock(input.history).has_times()) return "";
  return "<p class=\"quiet\">The latency of every operation by outcome, on a logarithmic scale. "
         "The lines show the median and p99 latency of ok operations. Shaded areas show "
         "faults, from injection to heal; hatched areas end when every node has answered "
         "again.</p><div class=\"legend\"><span class=\"outcome ok\">ok</span> <span "
         "class=\"outcome fail\">fail</span> <span class=\"outcome "
         "info\">info</span></div><canvas id=\"latency-canvas\" class=\"chart\" role=\"img\" "
         "aria-label=\"Latency over time by outcome; the statistics below have the "
         "numbers\"></canvas>";
}

}  // namespace cleave
