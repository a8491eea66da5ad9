// See command_lines.h.
#include "reports/timeline/command_lines.h"

#include <ranges>

#include "harness/base/format.h"
#include "harness/record/command_log.h"
#include "harness/record/recorded_assertion.h"
#include "harness/record/recorded_command.h"
#include "reports/facts.h"
#include "reports/html.h"

namespace cleave {

std::vector<TimedLine> LinesOfCommands(const ReportInput& input) {
  const Clock clock(input.history);
  std::vector<TimedLine> lines;
  for (const MarkedCommand& one : CommandsOf(input.history)) {
    // A short test starts hundreds of times, so the page may fold those that went well.
    lines.push_back({one.began, LineKind::kInfo, one.Option(), "$ " + one.line, kCommandsLog});
    lines.push_back({clock.At(one.at), one.Failed() ? LineKind::kWarning : LineKind::kInfo,
                     one.Option(), "= " + one.Ending(), kCommandsLog});
    for (const MetRequest& request : one.requests)
      lines.push_back(
          {request.time, LineKind::kFault, one.Option(), WithoutBackticks(request.Words())});
  }
  // The starts and endings come from the marks, because a full log lacks them.
  for (const PrintedLine& line : PrintedLinesOfRun(input.run_directory)) {
    lines.push_back({line.time, ParseLogLine(line.text).level.value_or(LineKind::kInfo),
                     line.option, line.text, kCommandsLog});
  }
  for (const RecordedAssertion& one : AssertionsOf(input.history)) {
    if (one.news != RecordedAssertion::kFailed) continue;
    std::string text = one.Failure();
    if (!one.file.empty()) text += Format(", at {}", one.Place());
    if (!one.excuse.empty()) text += Format(", which the fault {} excuses", one.excuse);
    if (!one.details.empty()) text += ": " + one.details;
    lines.push_back({clock.At(one.at), one.excuse.empty() ? LineKind::kError : LineKind::kWarning,
                     one.node + one.command, text});
  }
  return lines;
}

std::string StripOfCommands(const History& history) {
  constexpr size_t kMostBars = 5000;
  const std::vector<MarkedCommand> commands = CommandsOf(history);
  if (commands.empty()) return "";
  const Clock clock(history);
  Json bars = Json::array(), failures = Json::array();
  for (const MarkedCommand& one : commands) {
    const std::string look = one.Succeeded() ? "ok" : one.stopped ? "quiet" : "warn";
    Json bar = {{"start", one.began},
                {"end", clock.At(one.at)},
                {"look", look},
                {"option", one.Option()},
                {"ending", one.Ending()}};
    // In a long run, one bar stands for the starts in a row that have ended alike.
    if (commands.size() > kMostBars && !bars.empty() && bars.back()["option"] == bar["option"] &&
        bars.back()["ending"] == bar["ending"]) {
      bars.back()["end"] = bar["end"];
    } else {
      bars.push_back(std::move(bar));
    }
  }
  for (const RecordedAssertion& one : AssertionsOf(history)) {
    if (one.news != RecordedAssertion::kFailed || !one.excuse.empty()) continue;
    failures.push_back({{"time", clock.At(one.at)}, {"text", Shorten(one.Name(), 80)}});
  }
  for (const MarkedCommand& one : commands | std::views::reverse) {
    for (const MetRequest& request : one.requests) {
      if (failures.size() < kMostBars) failures.push_back({{"time", request.time}});
    }
  }
  return Format(
      "<canvas id=\"commands-canvas\" class=\"chart\" role=\"img\" aria-label=\"The starts of your "
      "commands, which the logs below list too\" data-bars=\"{}\" data-failures=\"{}\"></canvas>",
      Escape(DumpJson(bars)), Escape(DumpJson(failures)));
}

}  // namespace cleave
