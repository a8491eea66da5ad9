// The section "What held": a few figures that need no knowledge of the report, for somebody who
// decides whether the store is good enough.
#include <algorithm>
#include <cmath>

#include "reports/facts.h"
#include "reports/html.h"
#include "reports/run_figures.h"
#include "reports/sections.h"

namespace cleave {
namespace {

/// "3.1 ms → 41 ms": usually, and during a fault. "no answer" if there was none then.
std::string Change(const std::vector<double>& before, const std::vector<double>& during) {
  const std::string from = before.empty() ? "" : ShortTime(MedianOf(before)) + " → ";
  return Span("mark", from + (during.empty() ? "no answer" : ShortTime(MedianOf(during))));
}

/// The longest time, and below it the median if there are several.
std::string LongestCell(const std::vector<double>& times) {
  if (times.empty()) return Span("quiet", "not seen");
  const std::string longest = ShortTime(*std::max_element(times.begin(), times.end()));
  const std::string usual = ShortTime(MedianOf(times));
  return "<b class=\"mark\">" + Escape(longest) + "</b>" +
         (usual == longest ? "" : "<br>" + Span("quiet mark", "median " + usual));
}

std::string Struck(const FaultFigures& fault) {
  const size_t times = fault.strikes.size();
  return Span("chip " + Kind(fault.fault), fault.fault) + (fault.never_alone() ? " *" : "") +
         (times == 1 ? "" : "<br>" + Span("quiet mark", std::to_string(times) + " times"));
}

std::string StrikeTable(const RunFigures& figures) {
  std::vector<Row> rows;
  bool shared = false, unseen = false;
  for (const FaultFigures& fault : figures.faults) {
    shared = shared || fault.never_alone();
    unseen = unseen || fault.Recovery().empty();
    rows.push_back({Struck(fault), LongestCell(fault.Unserved()), LongestCell(fault.Unwritten()),
                    LongestCell(fault.Recovery()),
                    Change(figures.latency.median, fault.latency.median),
                    Change(figures.latency.slowest, fault.latency.slowest)});
  }
  if (rows.empty()) return "";
  std::string notes =
      "Downtime: no client got any answer. Recovery time: from the end of the fault until "
      "every node had answered again. Latency: without faults → during this one.";
  if (unseen) notes += " Not seen: the run ended before.";
  if (shared) {
    notes += " *: other faults were in force at the same time, and may have caused this as well.";
  }
  return Table({"Fault", "Max downtime", "Max write downtime", "Max recovery time",
                "Median latency", "p99 latency"},
               rows, "What each fault did") +
         "<p class=\"quiet\">" + Escape(notes) + "</p>";
}

}  // namespace

std::string RenderHeld(const ReportInput& input) {
  const RunFigures figures = FiguresOf(input.results);
  // Never judged, or a history without times.
  if (figures.answers_per_second.empty() || figures.served_share.empty()) return "";
  const std::string level = LevelWords(figures);
  std::string html =
      Figure(level, level.starts_with("not ") ? "consistency" : "strongest consistency that held") +
      Figure(WrongWords(figures), "lost or wrong") +
      Figure(Percent(figures.served_share[0]), "availability") +
      Figure(Grouped(std::llround(figures.answers_per_second[0])), "throughput (ops/s)");
  if (!figures.latency.median.empty()) {
    html += Figure(ShortTime(figures.latency.median[0]), "median latency without faults");
  }
  return "<div class=\"figures\">" + html + "</div>" + StrikeTable(figures);
}

}  // namespace cleave
