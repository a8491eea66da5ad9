// A stalled line has the time of its stamp, just before the stall, or else that of the stall's end.
#include "reports/timeline/stalled_lines.h"

#include <algorithm>

#include "harness/base/format.h"
#include "harness/history/verdict_words.h"
#include "harness/run/faults/line_kind.h"
#include "reports/html.h"

namespace cleave {
namespace {

/// Returns nullptr if no log has it.
TimedLine* LineOfStall(const LogStall& stall, std::vector<TimedLine>* lines) {
  constexpr int64_t kSlack = 1'000'000'000;  // for stamps of whole seconds
  const ParsedLogLine written = ParseLogLine(stall.text);
  const int64_t end = stall.began + stall.length, expected = written.stamp ? stall.began : end;
  const auto distance = [&](const TimedLine& line) {
    return std::pair(line.text != written.text, std::abs(line.time - expected));
  };
  TimedLine* best = nullptr;
  auto line = std::ranges::lower_bound(*lines, stall.began - kSlack, {}, &TimedLine::time);
  for (; line != lines->end() && line->time <= end + kSlack; ++line) {
    if (line->node != stall.node || line->file.empty() || line->kind == LineKind::kFault) continue;
    if (!LineHas(line->text, stall.kind)) continue;
    if (best == nullptr || distance(*line) < distance(*best)) best = &*line;
  }
  return best;
}

}  // namespace

void MarkStalledLines(const std::vector<LogStall>& stalls, std::vector<TimedLine>* lines) {
  if (stalls.empty()) return;
  std::vector<TimedLine> unwritten;
  for (const LogStall& stall : stalls) {
    TimedLine* line = LineOfStall(stall, lines);
    if (line == nullptr) {
      std::string text = Printable(ParseLogLine(stall.text).text);
      std::ranges::replace(text, '\n', ' ');
      unwritten.push_back({.time = stall.began, .node = stall.node, .text = text});
      line = &unwritten.back();
    }
    line->kind = LineKind::kFault;
    line->text.insert(0, Format("stalled for {} at: ", Duration(stall.length)));
  }
  std::ranges::move(unwritten, std::back_inserter(*lines));
  std::ranges::stable_sort(*lines, {}, &TimedLine::time);
}

std::vector<TimedLine> StallsBefore(const History& history, int64_t moment, size_t most) {
  std::vector<TimedLine> lines;
  for (const LogStall& stall : LogStalls(history)) {
    if (stall.began > moment) break;
    lines.push_back(
        {stall.began, LineKind::kFault, stall.node,
         Format("{} stalled for {} at `{}`", stall.node, Duration(stall.length), stall.kind)});
    if (lines.size() > most) lines.erase(lines.begin());
  }
  return lines;
}

}  // namespace cleave
