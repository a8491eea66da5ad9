// See timeline_data.h. reports/README.md describes the columns.
#include "reports/timeline/timeline_data.h"

#include <map>

#include "harness/history/faults/storm_steps.h"
#include "harness/history/run_course.h"
#include "reports/columns.h"
#include "reports/facts.h"
#include "reports/html.h"
#include "reports/timeline/events.h"

namespace cleave {
namespace {

std::string ColumnsOfLines(const std::vector<TimedLine>& lines, Json* sources) {
  constexpr int kLeadershipBit = 16;
  std::map<std::pair<std::string, std::string>, int64_t> numbers;
  ColumnWriter time(true), source(false), kind(false);
  std::string text;
  *sources = Json::array();
  for (const TimedLine& line : lines) {
    const auto [known, fresh] = numbers.try_emplace({line.node, line.file}, numbers.size());
    if (fresh) sources->push_back({{"node", line.node}, {"file", line.file}});
    time.Add(line.time / 1000);
    source.Add(known->second);
    kind.Add(static_cast<int>(line.kind) + (line.leadership ? kLeadershipBit : 0));
    text += line.text + "\n";
  }
  if (lines.empty()) return "";
  return time.Render("log-time") + source.Render("log-source") + kind.Render("log-kind") +
         RenderBytesColumn("log-text", std::move(text));
}

/// A long storm keeps the steps around the focus. assets/storm.js draws them.
Json StepsOfStormForPage(const History& history, int64_t focus) {
  constexpr ptrdiff_t kStepsOnEachSide = 5000;
  const Clock clock(history);
  const std::vector<StormStep> steps = StormSteps(history);
  const auto at = std::ranges::lower_bound(steps, focus, {}, &StormStep::time) - steps.begin();
  const ptrdiff_t end = std::min(at + kStepsOnEachSide, std::ssize(steps));
  Json list = Json::array();
  for (ptrdiff_t i = std::max<ptrdiff_t>(0, at - kStepsOnEachSide); i < end; ++i) {
    list.push_back(steps[i].ToJson());
    list.back().erase("text");
    list.back()["time"] = clock.At({0, steps[i].time});
  }
  return list;
}

}  // namespace

std::string TimelineColumns(const ReportInput& input, TimedLines timed, size_t bytes, Json* page) {
  constexpr size_t kMostLinesInPage = 200'000;
  const History& history = input.history;
  const Clock clock(history);
  std::string columns;
  for (size_t most = kMostLinesInPage; most > 0; most = timed.lines.size() / 2) {
    KeepNearFocus(most, &timed);
    columns = ColumnsOfLines(timed.lines, &(*page)["sources"]);
    if (columns.size() <= bytes) break;
  }
  (*page)["logs-cut"] = timed.cut;
  (*page)["cluster"] = input.test ? input.test->nodes : std::vector<std::string>();
  Json& roles = (*page)["roles"] = Json::object();
  if (input.test) {
    for (const auto& [role, nodes] : input.test->roles) {
      for (const std::string& node : nodes) roles[node] = role;
    }
  }
  Json exits = Json::array();
  for (const RecordedExit& exit : history.course().exits) {
    if (exit.runs_on) continue;
    exits.push_back(
        {{"node", exit.node}, {"file", TextAt(exit.value, "file")}, {"time", clock.At(exit)}});
  }
  (*page)["exits"] = std::move(exits);
  Json& leaders = (*page)["leaders"] = Json::array();
  for (const auto& [time, node] : LeadersNamed(history)) {
    leaders.push_back({{"node", node}, {"time", time}});
  }
  const std::optional<FirstViolation> first = FirstViolationOf(input);
  (*page)["storm"] = StepsOfStormForPage(history, first ? first->focus : 0);
  if (first) {
    (*page)["first"] = {{"from", first->from},
                        {"moment", first->moment},
                        {"focus", first->focus},
                        {"anomaly", first->number}};
    (*page)["anomalies"][first->number]["operations"] = first->anomaly.operations;
  }
  return columns;
}

}  // namespace cleave
