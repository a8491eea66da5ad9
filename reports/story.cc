// The section "Step by step": chooses the events around the first anomaly.
#include "reports/story.h"

#include <algorithm>

#include "reports/facts.h"
#include "reports/html.h"
#include "reports/sections.h"
#include "reports/timed_lines.h"

namespace cleave {
namespace {

constexpr size_t kStoryFaults = 8, kStoryOperations = 12, kStoryLinesPerLog = 60;
constexpr int64_t kStoryMargin = 1'000'000'000;

/// The faults that are nearest to the moments, and began before the last one.
std::vector<StoryEvent> FaultsNear(const History& history, const Clock& clock,
                                   const std::vector<int64_t>& moments, bool* cut) {
  std::multimap<int64_t, std::pair<StoryEvent, bool>> by_distance;
  for (const FaultSpan& span : FaultSpans(history)) {
    const int64_t begin = clock.At(span.begun ? span.begun : span.asked);
    const int64_t end = span.healed ? clock.At(span.stopped) : clock.end();
    if (span.refused || clock.At(span.asked) > std::ranges::max(moments)) continue;
    int64_t distance = INT64_MAX;
    for (const int64_t moment : moments) {
      distance = std::min(distance, std::max({int64_t{0}, begin - moment, moment - end}));
    }
    const StoryEvent event{StoryEvent::kFault,           begin,
                           std::max(begin, end),         span.nodes,
                           Shorten(Describe(span), 160), Kind(span.fault)};
    by_distance.emplace(distance, std::pair(event, static_cast<bool>(span.healed)));
  }
  *cut = *cut || by_distance.size() > kStoryFaults;
  while (by_distance.size() > kStoryFaults) by_distance.erase(std::prev(by_distance.end()));
  std::vector<StoryEvent> events;
  for (const auto& [distance, fault] : by_distance) {
    const auto& [start, healed] = fault;
    events.push_back(start);
    if (!healed) continue;
    events.push_back({StoryEvent::kHeal, start.end, start.end, start.nodes, "end of " + start.text,
                      start.style});
  }
  return events;
}

}  // namespace

std::vector<StoryEvent> AccusedEvents(const History& history, const Json& anomaly) {
  const Clock clock(history);
  const Json& detail = At(anomaly, "detail");
  std::vector<StoryEvent> events;
  for (const uint32_t i : OperationsOf(anomaly, history)) {
    const Operation& op = history.operations()[i];
    const int64_t call = clock.Call(i), end = std::max(call, clock.Return(i));
    std::string text = "process " + history.ProcessName(op.process) + ": " +
                       Shorten(DescribeCited(history, i, detail), 300) + " (" +
                       OutcomeName(op.outcome);
    text += end > call ? " after " + Duration(end - call) + ")" : ")";
    events.push_back({StoryEvent::kAccused, call, end, {}, std::move(text)});
    const std::string node(history.node_names()[history.nodes()[i]]);
    if (!node.empty()) events.back().nodes.push_back(node);
  }
  if (TextAt(anomaly, "name") != "crashed") return events;
  for (const FaultEvent& exit : history.faults()) {
    if (exit.position != CountAt(detail, "event")) continue;
    const int64_t time = clock.At({exit.position, exit.time});
    events.push_back(
        {StoryEvent::kAccused, time, time, {TextAt(detail, "node")}, "the server crashed"});
  }
  return events;
}

Story StoryOf(const ReportInput& input, const Json& anomaly) {
  const Clock clock(input.history);
  if (!clock.has_times()) return {};
  Story story{AccusedEvents(input.history, anomaly)};
  std::vector<StoryEvent>& events = story.events;
  story.cut = events.size() > kStoryOperations;
  if (story.cut) events.resize(kStoryOperations);
  std::vector<int64_t> moments;
  for (const StoryEvent& event : events) moments.insert(moments.end(), {event.time, event.end});
  if (moments.empty()) moments.push_back(clock.end());
  for (StoryEvent& event : FaultsNear(input.history, clock, moments, &story.cut)) {
    moments.push_back(event.time);
    events.push_back(std::move(event));
  }
  const auto [first, last] = std::ranges::minmax(moments);
  for (TimedLine& line :
       ReadTimedLines(input.run_directory, first - 2 * kStoryMargin, last + kStoryMargin, moments,
                      kStoryLinesPerLog, &story.cut)) {
    events.push_back({StoryEvent::kLog, line.time, line.time, {line.node}, std::move(line.text)});
  }
  std::ranges::stable_sort(events, {}, &StoryEvent::time);
  return story;
}

std::string RenderStory(const ReportInput& input) {
  const std::vector<CitedAnomaly> anomalies = AnomaliesOf(input.results);
  if (anomalies.empty() || !input.test) return "";
  return StoryHtml(StoryOf(input, *anomalies[0].anomaly));
}

}  // namespace cleave
