// See story.h.
#include "reports/sections/story.h"

#include <algorithm>
#include <set>

#include "harness/history/verdict_words.h"
#include "reports/facts.h"
#include "reports/html.h"
#include "reports/timeline/violation.h"

namespace cleave {
namespace {

std::string TableOfSteps(const History& history, const Json& steps, const std::string& title) {
  constexpr size_t kMostLanes = 9;
  if (steps.empty()) return "";
  std::set<std::string> lanes(history.node_names().begin() + 1, history.node_names().end());
  if (lanes.size() > kMostLanes) lanes.clear();
  const Clock clock(history);
  std::string html = R"(<table class="story"><tr><th>Time</th>)";
  for (const std::string& node : lanes) html += "<th>" + Escape(node) + "</th>";
  html += "<th>" + title + "</th></tr>";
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

}  // namespace

std::string StoryOfWrite(const History& history, const Json& detail) {
  return TableOfSteps(history, ListAt(At(detail, "story"), "steps"), "What happened to the write");
}

std::string StoryOfOperations(const History& history, const std::vector<uint32_t>& operations,
                              const Json& detail) {
  const std::vector<uint32_t> blamed = BlamedOperations(history, detail);
  Json steps = Json::array();
  for (const uint32_t i : operations) {
    const auto [call, ret] = history.times()[i];
    const std::string& node = history.node_names()[history.nodes()[i]];
    const bool answered = history.operations()[i].outcome != Outcome::kInfo;
    const std::string text =
        node + " got `" + Shorten(DescribeBriefly(history, i, detail), 120) + "`, and " +
        (answered ? "answered after " + Duration(ret - call) : "its outcome is unknown") + ".";
    steps.push_back({{"time", call},
                     {"nodes", Json::array({node})},
                     {"kind", std::ranges::count(blamed, i) > 0 ? "loss" : "client"},
                     {"text", text}});
  }
  return TableOfSteps(history, steps,
                      blamed.size() > 1
                          ? "Either marked result may be right, but not both"
                          : "No order of these operations explains the marked result");
}

}  // namespace cleave
