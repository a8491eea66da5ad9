// Draws a story. The chart's x coordinates are percentages, so it fits every width without a
// script, and its text keeps its size.
#include <algorithm>
#include <cmath>
#include <cstdio>

#include "harness/base/words.h"
#include "reports/html.h"
#include "reports/story.h"

namespace cleave {
namespace {

std::string StoryNumber(double number, int decimals) {
  char text[40];
  std::snprintf(text, sizeof text, "%.*f", decimals, number);
  return text;
}

class StoryChart {
 public:
  explicit StoryChart(const Story& story) : story_(story), from_(story.events.front().time) {
    for (const StoryEvent& event : story.events) {
      span_ = std::max(span_, event.end - from_);
      for (const std::string& node : event.nodes) lanes_[node];
    }
    if (lanes_.empty()) lanes_[""];
    for (auto& [node, top] : lanes_) top = std::exchange(height_, height_ + kLane);
  }

  std::string Html() const {
    const std::string height = std::to_string(height_ + 22);
    std::ostringstream out;
    out << "<div class=\"story-chart\"><div>";
    for (const auto& [node, top] : lanes_) out << "<p>" << Escape(node) << "</p>";
    out << "</div><svg height=\"" << height
        << "\" role=\"group\" aria-label=\"The events of the list below, by node and time\">";
    DrawAxis(out);
    for (const auto type : {StoryEvent::kFault, StoryEvent::kLog, StoryEvent::kAccused}) {
      for (size_t i = 0, number = 0; i < story_.events.size(); ++i) {
        if (story_.events[i].type == type) DrawEvent(out, i, ++number);
      }
    }
    out << "</svg></div>";
    return out.str();
  }

 private:
  static constexpr int kLane = 44;  // pixels, as in the style sheet

  std::string Share(int64_t length) const {
    return StoryNumber(100 * static_cast<double>(length) / static_cast<double>(span_), 2) + "%";
  }

  void DrawAxis(std::ostream& out) const {
    for (const auto& [node, top] : lanes_) {
      out << "<rect class=\"grid\" width=\"100%\" height=\"1\" y=\"" << top + kLane << "\"/>";
    }
    int64_t step = 1'000'000;
    for (int i = 0; span_ / step > 4; ++i) step = i % 3 == 1 ? step / 2 * 5 : step * 2;
    const int decimals = std::max(0, 9 - static_cast<int>(std::log10(step)));
    for (int64_t at = (step - from_ % step) % step; at <= span_; at += step) {
      out << "<rect class=\"grid\" width=\"1\" x=\"" << Share(at) << "\" height=\"" << height_ + 4
          << "\"/><text class=\"when\" x=\"" << Share(at) << "\" y=\"" << height_ + 18 << "\">"
          << StoryNumber(static_cast<double>(from_ + at) / 1e9, decimals) << " s</text>";
    }
  }

  void DrawEvent(std::ostream& out, size_t index, size_t number) const {
    const StoryEvent& event = story_.events[index];
    const bool lower = number % 2 == 0;  // neighbours must not hide each other
    const std::string x = Share(event.time - from_);
    const std::string width = Share(std::max(event.end - event.time, span_ / 400));
    out << "<a tabindex=\"-1\" href=\"#story-" << index << "\"><title>" << Escape(event.text)
        << "</title>";
    for (const auto& [node, top] : lanes_) {
      if (!event.nodes.empty() && std::ranges::count(event.nodes, node) == 0) continue;
      if (event.type == StoryEvent::kFault) {
        out << "<svg class=\"" << event.style << "\" x=\"" << x << "\" y=\"" << top + 3
            << "\" width=\"" << width << "\" height=\"31\"><rect width=\"100%\" height=\"31\"/>"
            << "<text x=\"4\" y=\"" << (lower ? 27 : 13) << "\">"
            << Escape(event.text.substr(0, event.text.find_first_of(" :"))) << "</text></svg>";
      } else if (event.type == StoryEvent::kLog) {
        out << "<rect class=\"said\" width=\"2\" height=\"9\" x=\"" << x << "\" y=\"" << top + 35
            << "\"/>";
      } else {
        const int y = top + (lower ? 28 : 12);
        out << "<g class=\"blamed\"><rect height=\"4\" x=\"" << x << "\" y=\"" << y - 2
            << "\" width=\"" << width << "\"/><circle r=\"9\" cx=\"" << x << "\" cy=\"" << y
            << "\"/><text x=\"" << x << "\" y=\"" << y + 4 << "\">" << number << "</text></g>";
      }
    }
    out << "</a>";
  }

  const Story& story_;
  int64_t from_, span_ = 1'000'000;
  std::map<std::string, int> lanes_;  // the top of each node's
  int height_ = 0;
};

std::string StoryRow(const StoryEvent& event, size_t index, size_t* accused) {
  std::string style = "said", what = "<code>" + Escape(event.text) + "</code>";
  if (event.type == StoryEvent::kAccused) {
    style = "blamed";
    what = "<span><b>" + std::to_string(++*accused) + "</b> " + what + "</span>";
  } else if (event.type != StoryEvent::kLog) {
    style = "struck " + event.style;
    what = Span("", event.text);
  }
  return "<p id=\"story-" + std::to_string(index) + "\" class=\"" + style + "\">" +
         Span("when", StoryNumber(static_cast<double>(event.time) / 1e9, 3) + " s") +
         Span("who", event.style.empty() ? Join(event.nodes) : "") + what + "</p>";
}

/// Folds the middle of each long stretch of log lines, so that the other rows stay near each other.
std::string StoryList(const std::vector<StoryEvent>& events) {
  constexpr size_t kOpenAtEachEnd = 4;
  std::string html;
  for (size_t i = 0, accused = 0; i < events.size();) {
    size_t end = i;
    while (end < events.size() && events[end].type == StoryEvent::kLog) ++end;
    const size_t begin = i;
    const bool folds = end - begin > 3 * kOpenAtEachEnd;
    for (end = std::max(end, i + 1); i < end; ++i) {
      if (folds && i == begin + kOpenAtEachEnd) {
        html += "<details><summary>" + Grouped(end - i - kOpenAtEachEnd) + " more lines</summary>";
      }
      if (folds && i + kOpenAtEachEnd == end) html += "</details>";
      html += StoryRow(events[i], i, &accused);
    }
  }
  return "<div class=\"story\">" + html + "</div>";
}

}  // namespace

std::string StoryHtml(const Story& story) {
  if (story.events.empty()) return "";
  const bool logs = std::ranges::count(story.events, StoryEvent::kLog, &StoryEvent::type) > 0;
  return std::string("<p class=\"quiet\">Bands are faults, and numbers are accused operations. ") +
         (logs ? "Ticks are log lines, at the time when Cleave saw them in the node's file."
               : "No log lines are known from this time.") +
         (story.cut ? " Only the events nearest to the anomaly are shown." : "") + "</p>" +
         StoryChart(story).Html() + StoryList(story.events);
}

}  // namespace cleave
