// See operation_data.h. The size of compressed columns cannot be predicted, so a selection that is
// too large is made again in proportion.
#include "reports/operation_data.h"

#include <algorithm>

#include "harness/base/format.h"
#include "harness/history/run_course.h"
#include "reports/columns.h"
#include "reports/drawing/histogram.h"
#include "reports/facts.h"
#include "reports/html.h"
#include "reports/selection.h"

namespace cleave {
namespace {

std::string HistogramColumns(const RunHistogram& histogram) {
  ColumnWriter shape(false), completions(false), cells(true), counts(false);
  shape.Add(histogram.width);
  shape.Add(RunHistogram::kBuckets);
  shape.Add(RunHistogram::kPerDecade);
  for (const uint32_t count : histogram.completions) completions.Add(count);
  for (int64_t cell = 0; cell < std::ssize(histogram.latencies); ++cell) {
    if (histogram.latencies[cell] == 0) continue;
    cells.Add(cell);
    counts.Add(histogram.latencies[cell]);
  }
  return shape.Render("histogram") + completions.Render("completions") +
         cells.Render("latency-cell") + counts.Render("latency-count");
}

/// Says which operations the page has, and between which times others are missing.
std::string SelectionColumns(const History& history, const Selection& selection) {
  const Clock clock(history);
  ColumnWriter indices(true), gaps(true);
  for (const uint32_t i : selection.operations) indices.Add(i);
  size_t next = 0;
  for (const OperationWindow& window : selection.windows) {
    if (next < window.begin) {
      gaps.Add(clock.Call(next));
      gaps.Add(clock.Call(window.begin));
    }
    next = window.end;
  }
  if (next < history.operations().size()) {
    gaps.Add(clock.Call(next));
    gaps.Add(clock.end());
  }
  return indices.Render("index") + gaps.Render("gaps");
}

std::string SelectionNote(const ReportInput& input, const Selection& selection, int64_t width) {
  const size_t all = input.history.operations().size(), shown = selection.operations.size();
  std::string text = Format(
      "This run is too long for one page. The timeline has {} of its {} operations: the first and "
      "the last",
      Grouped(shown), Grouped(all));
  if (!AnomaliesOf(input.results).empty()) text += ", those around each explained anomaly";
  if (!input.history.course().faults.empty()) {
    text += Format(", and those around the start and the end of {}",
                   selection.every_fault ? "each fault" : "a sample of the faults");
  }
  text += Format(
      ". The other {} belong in the grey areas, and only the history file has them. The verdict "
      "and the tables count all operations.",
      Grouped(all - shown));
  if (Clock(input.history).has_times()) {
    text += Format(" So do the charts, in steps of {}.", Duration(width));
  }
  return Format("<p class=\"note\" id=\"left-out\">{}</p>", Escape(text));
}

}  // namespace

OperationData FitOperations(const ReportInput& input, size_t most, size_t bytes) {
  const History& history = input.history;
  // With many clients, the operations that reach into windows can outnumber those inside.
  const size_t too_many = 2 * most;
  const auto shrink = [&most](size_t size, size_t room) {
    most = static_cast<size_t>(0.9 * static_cast<double>(most) * static_cast<double>(room) /
                               static_cast<double>(size));
  };
  if (history.operations().size() <= most) {
    std::string whole = RenderColumns(history);
    if (whole.size() <= bytes) return {std::move(whole), ""};
    most = history.operations().size();
    shrink(whole.size(), bytes);
  }
  const RunHistogram histogram = HistogramOf(history);
  const std::string counts = HistogramColumns(histogram);
  for (;;) {
    const Selection selection = SelectOperations(history, input.results, most);
    if (selection.operations.size() > too_many) {
      shrink(selection.operations.size(), too_many);
      continue;
    }
    OperationData data{counts + SelectionColumns(history, selection) +
                           RenderColumns(history, selection.operations),
                       SelectionNote(input, selection, histogram.width)};
    const size_t size = data.elements.size() + data.note.size();
    if (size <= bytes || most == 0) return data;
    shrink(size, bytes);
  }
}

}  // namespace cleave
