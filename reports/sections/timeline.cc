// The frame of the timeline: its controls, its canvases, its details and its list of log lines.
// assets/timeline.js and assets/logs.js fill them from the columns at the end of the page.
#include "reports/facts.h"
#include "reports/html.h"
#include "reports/sections.h"
#include "reports/timeline/command_lines.h"

namespace cleave {
namespace {

std::string Button(const char* action, const char* text, const char* label) {
  return std::string("<button type=\"button\" class=\"button\" data-timeline=\"") + action +
         "\" aria-label=\"" + label + "\" title=\"" + label + "\">" + text + "</button>";
}

std::string OutcomeFilter(const char* outcome, const char* meaning) {
  return std::string("<label class=\"outcome ") + outcome + "\" title=\"" + meaning +
         "\"><input type=\"checkbox\" checked autocomplete=\"off\" data-outcome=\"" + outcome +
         "\"> " + outcome + "</label>";
}

std::string LogPanel(bool failed) {
  return std::string(
             "<div id=\"log-panel\" hidden><div class=\"toolbar\" role=\"toolbar\" "
             "aria-label=\"Logs\"><input type=\"search\" id=\"log-search\" autocomplete=\"off\" "
             "aria-label=\"Search the logs\" placeholder=\"Search the logs: term -heartbeat\">"
             "<select id=\"log-level\" class=\"button\" autocomplete=\"off\" aria-label=\"Level\">"
             "<option value=\"fold\">Fold routine lines</option>"
             "<option value=\"0\">All lines</option><option value=\"1\">Info and above</option>"
             "<option value=\"2\">Warnings and errors</option><option value=\"3\">Errors</option>"
             "</select><span id=\"log-nodes\"></span>"
             "<span id=\"log-count\" class=\"quiet\" role=\"status\"></span>") +
         (failed ? "<a class=\"quiet\" href=\"timeline.txt\">timeline.txt</a>" : "") +
         "</div><div id=\"log-lines\" tabindex=\"0\" role=\"region\" "
         "aria-label=\"The logs of all nodes\"></div></div>";
}

}  // namespace

std::string RenderTimeline(const ReportInput& input) {
  if (input.history.operations().empty()) return "<p>The history contains no operations.</p>";
  const bool anomalies = !AnomaliesOf(input.results).empty();
  return "<div class=\"toolbar\" role=\"toolbar\" aria-label=\"Timeline\">" +
         Button("in", "+", "Zoom in") + Button("out", "−", "Zoom out") +
         Button("all", "Whole run", "Show the whole run") +
         Button("rows-up", "Rows ↑", "Rows above") + Button("rows-down", "Rows ↓", "Rows below") +
         (anomalies ? Button("previous-anomaly", "‹ Anomaly", "Previous anomaly") +
                          Button("next-anomaly", "Anomaly ›", "Next anomaly")
                    : "") +
         OutcomeFilter("ok", "it happened") + OutcomeFilter("fail", "it did not happen") +
         OutcomeFilter("info", "unknown: it may take effect at any later time, or never") +
         "<form id=\"search\" role=\"search\"><input type=\"search\" id=\"search-text\" "
         "aria-label=\"Find an operation by event number, process or key\" "
         "placeholder=\"event 120, process 3, key x\"><button class=\"button\">Find</button></form>"
         "<button type=\"button\" class=\"button\" id=\"key-filter\" hidden></button></div>"
         "<p id=\"search-result\" class=\"quiet\" role=\"status\"></p>" +
         StripOfCommands(input.history) +
         "<canvas id=\"timeline-canvas\" class=\"chart\" tabindex=\"0\" role=\"application\" "
         "aria-roledescription=\"timeline\" aria-describedby=\"timeline-help\" "
         "aria-label=\"Operations by node over time\"></canvas>"
         "<canvas id=\"overview-canvas\" class=\"chart\" aria-hidden=\"true\"></canvas>"
         "<p id=\"timeline-legend\" class=\"legend\"></p>"
         "<div id=\"details\" class=\"details\" aria-live=\"polite\"></div>" +
         LogPanel(anomalies && !input.run_directory.empty()) +
         "<details class=\"help\"><summary>Mouse and keyboard</summary><p id=\"timeline-help\">"
         "Click on a time or an operation to see the logs around it, and on a line to see all of "
         "it. A line has the time of its own stamp, without injected clock skew, or else the time "
         "at which Cleave saw it. Cleave asks for the leader at intervals, so a leader's bar may "
         "be late. The page's address has the selected time and the search. "
         "Drag to move. Pinch or use Ctrl + wheel to zoom; while the timeline has the focus, the "
         "wheel alone zooms. Double-click to zoom in. Keys: ← → select the previous or next "
         "operation of a process, ↑ ↓ select another process, + − zoom, Shift + ← → move, Page Up "
         "and Page Down scroll the rows, Home shows the whole run, Enter zooms to the operation, "
         "N and P go to the next or previous anomaly, Esc clears the selection. In the logs, ↑ ↓ "
         "select a line, and Enter opens it.</p></details>";
}

}  // namespace cleave
