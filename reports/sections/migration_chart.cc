// See migration_chart.h. Each kind of thing has a row, and the curves are below.
#include "reports/sections/migration_chart.h"

#include <algorithm>
#include <cmath>

#include "reports/facts.h"
#include "reports/html.h"

namespace cleave {
namespace {

constexpr int kWidth = 1080, kAxisX = 118, kRight = 12;
constexpr int kRowHeight = 30, kBandHeight = 22, kCurveHeight = 84, kAxisHeight = 24;
constexpr double kLetterWidth = 6.6;

std::string Number(double value) {
  return std::to_string(static_cast<int64_t>(std::lround(value)));
}

class Chart {
 public:
  Chart(int64_t begin, int64_t end) : begin_(begin), end_(std::max(end, begin + 1)) {}

  /// Begins a row with its name on the left.
  void AddRow(const std::string& name) {
    body_ += "<text class=\"who\" x=\"0\" y=\"" + std::to_string(bottom_ + 16) + "\">" +
             Escape(name) + "</text>";
    row_ = bottom_;
    bottom_ += kRowHeight;
  }
  /// A band in the present row. The label is left out where it has no room.
  void AddBand(const std::string& style, int64_t from, int64_t to, const std::string& label,
               const std::string& details) {
    const double left = X(from), width = std::max(1.5, X(to) - left);
    body_ += "<g class=\"band " + style + "\"><title>" + Escape(details) + "</title><rect x=\"" +
             Number(left) + "\" y=\"" + std::to_string(row_) + "\" width=\"" +
             std::to_string(width).substr(0, 6) + "\" height=\"" + std::to_string(kBandHeight) +
             "\" rx=\"3\" opacity=\"0.22\"/>";
    if (static_cast<double>(label.size()) * kLetterWidth + 8 < width) {
      body_ += "<text x=\"" + Number(left + 5) + "\" y=\"" + std::to_string(row_ + 15) + "\">" +
               Escape(label) + "</text>";
    }
    body_ += "</g>";
  }
  /// A curve of one column of the series, with its largest value at the top.
  void AddCurve(const std::string& name, const Json& series, size_t column,
                std::string (*words)(double)) {
    double most = 0;
    for (const Json& point : series) most = std::max(most, Value(point, column));
    if (most == 0) return;
    body_ += "<text class=\"who\" x=\"0\" y=\"" + std::to_string(bottom_ + 16) + "\">" +
             Escape(name) + "</text><text class=\"when\" x=\"0\" y=\"" +
             std::to_string(bottom_ + 32) + "\">" + Escape("up to " + words(most)) + "</text>";
    std::string points;
    for (const Json& point : series) {
      const double y =
          bottom_ + kCurveHeight - 8 - Value(point, column) / most * (kCurveHeight - 16);
      points += Number(X(static_cast<int64_t>(Value(point, 0) * 1e6))) + "," + Number(y) + " ";
    }
    const std::string base = std::to_string(bottom_ + kCurveHeight - 8);
    body_ += "<line class=\"life\" x1=\"" + std::to_string(kAxisX) + "\" x2=\"" +
             std::to_string(kWidth - kRight) + "\" y1=\"" + base + "\" y2=\"" + base +
             "\"/><polyline class=\"curve\" fill=\"none\" stroke=\"currentColor\" points=\"" +
             points + "\"/>";
    bottom_ += kCurveHeight;
  }
  std::string Draw(const std::string& summary) {
    AddAxis();
    const std::string size = std::to_string(kWidth) + "\" height=\"" + std::to_string(bottom_);
    return "<svg class=\"spacetime migration\" fill=\"currentColor\" font-size=\"12\" role=\"img\" "
           "aria-label=\"" +
           Escape(summary) + "\" width=\"" + size + "\" viewBox=\"0 0 " + std::to_string(kWidth) +
           " " + std::to_string(bottom_) + "\">" + body_ + "</svg>";
  }

 private:
  static double Value(const Json& point, size_t column) {
    const bool known = point.is_array() && point.size() > column && point[column].is_number();
    return known ? point[column].get<double>() : 0;
  }
  double X(int64_t time) const {
    const double share = static_cast<double>(std::clamp(time, begin_, end_) - begin_) /
                         static_cast<double>(end_ - begin_);
    return kAxisX + share * (kWidth - kAxisX - kRight);
  }
  /// Whole seconds, as many as have room.
  void AddAxis() {
    const int64_t seconds = (end_ - begin_) / 1'000'000'000 + 1;
    const int64_t step = std::max<int64_t>(1, (seconds + 11) / 12) * 1'000'000'000;
    for (int64_t time = (begin_ + step - 1) / step * step; time <= end_; time += step) {
      const std::string x = Number(X(time));
      body_ += "<line class=\"life\" x1=\"" + x + "\" x2=\"" + x + "\" y1=\"0\" y2=\"" +
               std::to_string(bottom_) + "\"/><text class=\"when\" x=\"" + x + "\" y=\"" +
               std::to_string(bottom_ + 16) + "\">" + std::to_string(time / 1'000'000'000) +
               " s</text>";
    }
    bottom_ += kAxisHeight;
  }

  int64_t begin_, end_;
  int row_ = 0, bottom_ = 2;
  std::string body_;
};

std::string StyleOf(const std::string& place) {
  return place == "nowhere" ? "stopped" : place == "destination" ? "moved" : "writing";
}

void AddClients(const MigrationFacts& facts, int64_t end, Chart* chart) {
  chart->AddRow("Clients write to");
  for (size_t i = 0; i < facts.clients.size(); ++i) {
    const auto& [from, place] = facts.clients[i];
    const int64_t to = i + 1 < facts.clients.size() ? facts.clients[i + 1].time : end;
    const std::string words = place == "nowhere" ? "nothing" : "the " + place;
    chart->AddBand(StyleOf(place), from, to, words, words + " for " + Duration(to - from));
  }
}

void AddSteps(const MigrationFacts& facts, bool sync, const char* name, int64_t end, Chart* chart) {
  const auto belongs = [sync](const StepSpan& step) { return (step.name == "sync") == sync; };
  if (std::none_of(facts.steps.begin(), facts.steps.end(), belongs)) return;
  chart->AddRow(name);
  for (const StepSpan& step : facts.steps) {
    if (!belongs(step)) continue;
    const int64_t to = step.ended == kNoTime ? end : step.ended;
    chart->AddBand(step.failed ? "step failed" : "step", step.begun, to, step.name,
                   step.name + " took " + Duration(to - step.begun) +
                       (step.ending.empty() ? "" : ", " + step.ending));
  }
}

/// Writes that the destination lacks, at the time of their acknowledgement.
void AddMissing(const Json& missing, Chart* chart) {
  if (missing.empty()) return;
  constexpr int64_t kMs = 1'000'000;
  const int64_t longest = 100 * kMs;  // two intervals of the checker: a gap is visible
  chart->AddRow("Missing writes");
  int64_t from = 0, to = 0;
  uint64_t rows = 0;
  const auto add = [&] {
    if (rows > 0) chart->AddBand("missing", from, to, "", Grouped(rows) + " rows");
  };
  for (const Json& point : missing) {
    const int64_t time = point.at(0).get<int64_t>() * kMs;
    if (rows > 0 && time - to > longest) {
      add();
      rows = 0;
    }
    if (rows == 0) from = time;
    rows += point.at(1).get<uint64_t>();
    to = time + longest / 2;
  }
  add();
}

}  // namespace

std::string MigrationChart(const MigrationFacts& facts, std::span<const FaultSpan> faults,
                           const Json& data, int64_t end) {
  Chart chart(facts.clients.empty() ? 0 : facts.clients.front().time, end);
  AddClients(facts, end, &chart);
  AddSteps(facts, false, "Procedure", end, &chart);
  AddSteps(facts, true, "Synchronisation", end, &chart);
  if (!faults.empty()) chart.AddRow("Faults");
  for (const FaultSpan& fault : faults) {
    if (!fault.begun || fault.refused) continue;
    const int64_t to = fault.healed ? fault.healed.time : end;
    chart.AddBand("fault " + Kind(fault.fault), fault.begun.time, to, fault.fault, Describe(fault));
  }
  AddMissing(ListAt(data, "missing"), &chart);
  const Json& series = ListAt(data, "series");
  chart.AddCurve("Rows that arrived", series, 1,
                 [](double rows) { return Grouped(static_cast<uint64_t>(rows)); });
  chart.AddCurve("Behind by", series, 2,
                 [](double lag) { return Duration(static_cast<int64_t>(lag * 1e6)); });
  return chart.Draw("The migration over time: clients, steps, faults, rows and lag");
}

}  // namespace cleave
