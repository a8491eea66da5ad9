// See story.h.
#include "reports/sections/story.h"

#include <set>

#include "reports/facts.h"
#include "reports/html.h"

namespace cleave {

std::string StoryOfWrite(const History& history, const Json& detail) {
  constexpr size_t kMostLanes = 9;
  const Json& steps = ListAt(At(detail, "story"), "steps");
  if (steps.empty()) return "";
  std::set<std::string> lanes(history.node_names().begin() + 1, history.node_names().end());
  if (lanes.size() > kMostLanes) lanes.clear();
  const Clock clock(history);
  std::string html = R"(<table class="story"><tr><th>Time</th>)";
  for (const std::string& node : lanes) html += "<th>" + Escape(node) + "</th>";
  html += "<th>What happened to the write</th></tr>";
  for (const Json& step : steps) {
    const Json& nodes = ListAt(step, "nodes");
    const int64_t time = clock.At({0, static_cast<int64_t>(CountAt(step, "time"))});
    html += "<tr class=\"of-" + Escape(TextAt(step, "kind")) + "\"><td>" +
            LinkToMoment(clock, time) + "</td>";
    for (const std::string& node : lanes) {
      const bool here = std::find(nodes.begin(), nodes.end(), Json(node)) != nodes.end();
      html += here ? R"(<td class="track here"></td>)" : R"(<td class="track"></td>)";
    }
    html += "<td>" + WithCode(TextAt(step, "text")) + "</td></tr>";
  }
  return html + "</table>";
}

}  // namespace cleave
