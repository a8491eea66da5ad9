// See trend_chart.h.
#include "harness/commands/suite/pages/trend_chart.h"

#include <algorithm>
#include <cmath>
#include <cstdio>

#include "harness/base/format.h"
#include "reports/html.h"
#include "reports/run_figures.h"

namespace cleave {
namespace {

// The plot within a picture of 400 × 180.
constexpr double kPlotLeft = 62, kPlotRight = 396, kPlotTop = 10, kPlotBottom = 154;

std::string Pixel(double coordinate) { return std::to_string(std::lround(coordinate)); }

std::string ChartLabel(double x, double y, const char* anchor, const std::string& text) {
  return Format("<text x=\"{}\" y=\"{}\" text-anchor=\"{}\">{}</text>", Pixel(x), Pixel(y), anchor,
                Escape(text));
}

/// A round number above all intervals, whose half is round too.
double AxisEnd(const std::vector<TrendPoint>& points, TrendUnit unit) {
  double highest = unit == TrendUnit::kShare ? 0.01 : unit == TrendUnit::kCount ? 2 : 0.2;
  for (const TrendPoint& point : points) highest = std::max(highest, point.high);
  const double power = std::pow(10, std::floor(std::log10(highest)));
  return highest <= power ? power : 2 * power * std::ceil(highest / (2 * power));
}

}  // namespace

std::string TrendValue(double value, TrendUnit unit) {
  if (value < 0) return "–";
  if (unit == TrendUnit::kMilliseconds) return ShortTime(value);
  if (unit == TrendUnit::kCount) return Grouped(std::llround(value));
  char text[32];
  std::snprintf(text, sizeof text, "%.*g %%", value > 0.99 ? 4 : 2, value * 100);
  return text;
}

std::string TrendWords(const TrendPoint& point, TrendUnit unit) {
  if (point.low == point.high) return TrendValue(point.value, unit);
  return Format("{} ({} to {})", TrendValue(point.value, unit), TrendValue(point.low, unit),
                TrendValue(point.high, unit));
}

std::string TrendChart(const std::string& title, TrendUnit unit,
                       const std::vector<std::string>& nights,
                       const std::vector<TrendPoint>& points) {
  const double end = AxisEnd(points, unit);
  const double step = (kPlotRight - kPlotLeft) / static_cast<double>(points.size());
  const auto y = [end](double value) {
    return kPlotBottom - (kPlotBottom - kPlotTop) * value / end;
  };
  std::string grid, labels, line, intervals, dots;
  for (const double value : {0.0, end / 2, end}) {
    grid += Format("M{} {}H{}", Pixel(kPlotLeft), Pixel(y(value)), Pixel(kPlotRight));
    labels +=
        ChartLabel(kPlotLeft - 6, y(value) + 4, "end", value == 0 ? "0" : TrendValue(value, unit));
  }
  labels += ChartLabel(kPlotLeft, kPlotBottom + 20, "start", nights.front().substr(0, 10)) +
            ChartLabel(kPlotRight, kPlotBottom + 20, "end", nights.back().substr(0, 10));
  for (size_t i = 0; i < points.size(); ++i) {
    const TrendPoint& point = points[i];
    if (point.value < 0) continue;
    const std::string x = Pixel(kPlotLeft + step * (static_cast<double>(i) + 0.5));
    line += (i > 0 && points[i - 1].value >= 0 ? "L" : "M") + x + " " + Pixel(y(point.value));
    intervals += Format("M{} {}V{}", x, Pixel(y(point.low)), Pixel(y(point.high)));
    dots += Format("<circle cx=\"{}\" cy=\"{}\" r=\"{}\"><title>{}</title></circle>", x,
                   Pixel(y(point.value)), step < 6 ? "1" : "2.5",
                   Escape(Format("{}: {}", nights[i], TrendWords(point, unit))));
  }
  const std::string head = Format("<div><h4>{}</h4>", Escape(title));
  if (dots.empty()) return Format("{}<p class=\"quiet\">No run has measured this.</p></div>", head);
  return Format(
      "{}<svg viewBox=\"0 0 400 180\" role=\"img\" aria-label=\"{}\"><path class=\"grid\" "
      "d=\"{}\"/><path class=\"interval\" d=\"{}\"/><path d=\"{}\"/>{}{}</svg></div>",
      head, Escape(title), grid, intervals, line, dots, labels);
}

}  // namespace cleave
