// See story.h.
#include "reports/sections/story.h"

#include <algorithm>
#include <set>

#include "harness/base/format.h"
#include "harness/history/verdict_words.h"
#include "reports/facts.h"
#include "reports/html.h"
#include "reports/timeline/violation.h"

namespace cleave {
namespace {

int64_t TimeOfStep(const Json& step) { return static_cast<int64_t>(CountAt(step, "time")); }

void InsertContext(const StoryContext& one, Json* steps) {
  const auto later = [&one](const Json& step) { return TimeOfStep(step) > one.time; };
  const std::string text = one.text + (one.state.empty() ? "" : Format(" ({})", one.state));
  steps->insert(std::find_if(steps->begin(), steps->end(), later), Json{{"time", one.time},
                                                                        {"nodes", one.nodes},
                                                                        {"kind", "fault"},
                                                                        {"text", text},
                                                                        {"damage", one.damage}});
}

/// Explains the symbols that the steps use.
std::string LegendOfSteps(const Json& steps) {
  constexpr std::pair<const char*, const char*> kMeanings[] = {{"client", "client"},
                                                               {"disk", "disk"},
                                                               {"fault", "fault"},
                                                               {"leader", "leader"},
                                                               {"loss", "lost or wrong"}};
  std::string html;
  for (const auto& meaning : kMeanings) {
    const std::string kind = meaning.first;
    const auto uses = [&kind](const Json& step) {
      return TextAt(step, "kind") == kind && !ListAt(step, "nodes").empty();
    };
    if (std::none_of(steps.begin(), steps.end(), uses)) continue;
    html += "<span class=\"of-" + kind + R"("><span class="here"></span> )" + meaning.second +
            "</span>";
  }
  return Format("<caption>{}</caption>", html);
}

std::string TableOfSteps(const History& history, const Json& steps, const std::string& title) {
  constexpr size_t kMostLanes = 9;
  if (steps.empty()) return "";
  std::set<std::string> lanes(history.node_names().begin() + 1, history.node_names().end());
  if (lanes.size() > kMostLanes) lanes.clear();
  const Clock clock(history);
  std::string html = R"(<table class="story">)" + (lanes.empty() ? "" : LegendOfSteps(steps)) +
                     "<tr><th>Time</th>";
  for (const std::string& node : lanes) html += Format("<th>{}</th>", Escape(node));
  html += Format("<th>{}</th></tr>", title);
  for (const Json& step : steps) {
    const Json& nodes = ListAt(step, "nodes");
    const int64_t time = clock.At({0, TimeOfStep(step)});
    html += Format("<tr class=\"of-{}\"><td>{}</td>", Escape(TextAt(step, "kind")),
                   LinkToMoment(clock, time));
    for (const std::string& node : lanes) {
      const bool here = std::find(nodes.begin(), nodes.end(), Json(node)) != nodes.end();
      html += here ? R"(<td class="track here"></td>)" : R"(<td class="track"></td>)";
    }
    const std::string damage = TextAt(step, "damage");
    html += Format("<td>{}{}</td></tr>", WithCode(TextAt(step, "text")),
                   damage.empty() ? "" : "<br>" + WithCode(damage));
  }
  return html + "</table>";
}

}  // namespace

std::string StoryOfWrite(const History& history, const Json& detail,
                         const std::vector<StoryContext>& context) {
  Json steps = ListAt(At(detail, "story"), "steps");
  if (steps.empty()) return "";
  const Json& named = ListAt(At(detail, "story"), "nodes");  // Older releases have stored none.
  const auto is_named = [&named](const std::string& node) {
    return std::count(named.begin(), named.end(), Json(node)) > 0;
  };
  const auto is_own = [](const Json& step) { return TextAt(step, "kind") == "client"; };
  const auto write = std::find_if(steps.begin(), steps.end(), is_own);
  const int64_t begin = TimeOfStep(steps[0]);
  const int64_t sent = named.empty() || write == steps.end() ? begin : TimeOfStep(*write);
  std::vector<int64_t> elsewhere;  // the times of earlier faults that spared its nodes
  for (const StoryContext& one : context) {
    const auto own = std::find_if(steps.begin(), steps.end(), [&one](const Json& step) {
      return TextAt(step, "kind") == "fault" && TimeOfStep(step) == one.time;
    });
    if (own != steps.end() && !one.state.empty()) {
      (*own)["damage"] = one.damage;
    } else if (At(detail, "story").contains("whole")) {
      continue;  // It has chosen its faults, and others would look like causes too.
    } else if (!named.empty() && !one.nodes.empty() && std::ranges::none_of(one.nodes, is_named)) {
      if (one.time < begin) elsewhere.push_back(one.time);
    } else if (one.state.empty() || one.time < sent) {
      InsertContext(one, &steps);
    }
  }
  if (!elsewhere.empty()) {
    const std::string text =
        Format("… {} on other nodes", CountOf(elsewhere.size(), "earlier fault"));
    InsertContext({elsewhere[0], {}, text}, &steps);
  }
  const std::string fate = TextAt(At(detail, "story"), "headline", "What happened to the write");
  return TableOfSteps(history, steps, Escape(fate));
}

std::string StoryOfOperations(const History& history, const std::vector<uint32_t>& operations,
                              const Json& detail, const std::vector<StoryContext>& context) {
  const std::vector<uint32_t> blamed = BlamedOperations(history, detail);
  Json steps = Json::array();
  for (const uint32_t i : operations) {
    const auto [call, ret] = history.times()[i];
    const std::string& node = history.node_names()[history.nodes()[i]];
    const bool answered = history.operations()[i].outcome != Outcome::kInfo;
    const std::string text = Format(
        "{} got `{}`, and {}.", node, Shorten(DescribeBriefly(history, i, detail), 120),
        answered ? Format("answered after {}", Duration(ret - call)) : "its outcome is unknown");
    steps.push_back({{"time", call},
                     {"nodes", Json::array({node})},
                     {"kind", std::ranges::contains(blamed, i) ? "loss" : "client"},
                     {"text", text}});
  }
  for (const StoryContext& one : context) InsertContext(one, &steps);
  return TableOfSteps(history, steps,
                      blamed.size() > 1
                          ? "Either marked result may be right, but not both"
                          : "No order of these operations explains the marked result");
}

}  // namespace cleave
