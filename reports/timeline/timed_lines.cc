// See timed_lines.h. A line was written before it was seen, so that time bounds its stamp, and
// decides between two readings of a clock that went backwards.
#include "reports/timeline/timed_lines.h"

#include <algorithm>
#include <cmath>
#include <fstream>
#include <map>

#include "harness/base/format.h"
#include "harness/history/faster_time.h"
#include "harness/history/run_course.h"
#include "harness/record/log_times.h"
#include "harness/record/older_runs.h"
#include "reports/facts.h"
#include "reports/html.h"
#include "reports/timeline/command_lines.h"
#include "reports/timeline/events.h"
#include "reports/timeline/stalled_lines.h"
#include "reports/timeline/violation.h"

namespace cleave {
namespace {

namespace fs = std::filesystem;

constexpr int64_t kLogMinute = 60'000'000'000, kLogDay = kLogMinute * 60 * 24;

/// The time of day at which the history's clock began.
std::optional<int64_t> OriginOfRun(const ReportInput& input) {
  constexpr int64_t kNanosecondsOfDay = 86'400'000'000'000;
  if (input.test->origin > 0) return input.test->origin % kNanosecondsOfDay;
  const std::string line = FirstLineOfOlderRun(input.run_directory);
  return ParseLogLine(line.empty() ? input.test->started : line).stamp;
}

/// Gives the lines of one log their times, in their order.
class LogClock {
 public:
  /// From `faster` on, the nodes' clocks may be days ahead, and their stamps tell nothing.
  LogClock(std::optional<int64_t> origin, int64_t end, int64_t faster)
      : origin_(origin), end_(end), faster_(faster) {}

  void AddSkew(const FaultSpan& fault) {
    const auto number = [&fault](const char* name) {
      const Json& value = At(fault.injected, name);
      return value.is_number() ? std::clamp(value.get<double>(), -1e11, 1e11) : 0.0;
    };
    const std::string change = TextAt(fault.injected, "change");
    skews_.push_back({fault.asked.time, fault.begun.time, fault.stopped ? fault.stopped.time : end_,
                      fault.healed ? fault.healed.time : end_,
                      std::llround(number("ms") * (change == "backwards" ? -1e6 : 1e6)),
                      std::max(1 + number("ppm") / 1e6, 1e-6), change == "strobe"});
  }

  /// `seen` and the result are kNoTime if they are unknown.
  int64_t TimeOf(const ParsedLogLine& line, int64_t seen) {
    int64_t time = line.stamp && origin_ && seen < faster_ ? ByStamp(line, seen) : kNoTime;
    // The lines of a stack trace stay together.
    if (time == kNoTime && (line.stamp || seen != last_seen_)) time = seen;
    last_seen_ = seen;
    return last_ = std::max(last_, time);
  }

 private:
  struct Skew {
    int64_t asked, begun, stopped, healed, offset;
    double pace;
    bool strobes;  // so the clock is right in half of the time
  };

  int64_t ByStamp(const ParsedLogLine& line, int64_t seen) {
    constexpr int64_t kSlack = 10'000'000;  // between the watcher's clock and the history's
    const int64_t latest = (seen == kNoTime ? end_ : seen) + kSlack;
    // A stamp has no date, so it means the last such time of day.
    const auto since_origin = [&](int64_t offset) {
      const int64_t ahead = latest + 60 * kLogMinute;
      const int64_t age = (ahead - (*line.stamp - *origin_ - zone_ - offset)) % kLogDay;
      return ahead - (age + kLogDay) % kLogDay;
    };
    if (!std::exchange(has_zone_, true) && (skews_.empty() || seen < skews_[0].asked)) {
      // Time zones differ by quarters of an hour.
      const int64_t first = since_origin(0);
      const double quarters = static_cast<double>(first - latest) / (15 * kLogMinute);
      if (first < -kLogMinute || first > latest) zone_ = std::llround(quarters) * 15 * kLogMinute;
    }
    // A stamp of whole seconds leaves room, in which the time of seeing is the best guess.
    const auto refined = [&](int64_t time) {
      return line.resolution > kSlack ? std::clamp(seen, time, time + line.resolution - 1) : time;
    };
    int64_t best = kNoTime;
    const int64_t plain = refined(since_origin(0));
    bool right = plain > -kLogMinute && plain <= latest;
    for (const Skew& skew : skews_) {
      right = right && (skew.strobes || plain < skew.begun || plain > skew.stopped);
      const double elapsed = static_cast<double>(since_origin(skew.offset) - skew.asked);
      if (elapsed < -static_cast<double>(line.resolution) || elapsed / skew.pace > 1e18) continue;
      const int64_t time = refined(skew.asked + std::llround(elapsed / skew.pace));
      if (time >= skew.asked && time <= std::min(skew.healed, latest)) best = std::max(best, time);
    }
    return right ? std::max({best, plain, int64_t{0}}) : best;
  }

  const std::optional<int64_t> origin_;
  const int64_t end_, faster_;
  std::vector<Skew> skews_;
  int64_t zone_ = 0, last_ = kNoTime, last_seen_ = kNoTime;
  bool has_zone_ = false;
};

/// Makes one line of each traceback among the lines from `first` on. It begins with the exception,
/// which Python prints last. assets/logs.js unfolds it.
void FoldTracebacks(size_t first, std::vector<TimedLine>* lines) {
  constexpr size_t kLongestTraceback = 8000;
  size_t kept = first;
  bool awaits_exception = false;
  for (size_t i = first; i < lines->size(); ++i) {
    const std::string text = (*lines)[i].text;
    const bool indented = text.starts_with(' ') || text.starts_with('\t');
    const bool begins = text.starts_with("Traceback (most recent call last)");
    const bool chains = text.starts_with("During handling of the above") ||
                        text.starts_with("The above exception was") ||
                        text.starts_with("Caused by: ");
    if (kept == first || !(indented || chains || awaits_exception)) {
      std::swap((*lines)[kept++], (*lines)[i]);
      awaits_exception = begins;
      continue;
    }
    std::string& whole = (*lines)[kept - 1].text;
    const bool is_exception = awaits_exception && !indented && !begins && !chains;
    if (is_exception) whole.insert(0, text + " ⏎ ");
    if (!is_exception && whole.size() < kLongestTraceback) whole += " ⏎ " + text;
    awaits_exception =
        (awaits_exception && !is_exception) || (chains && !text.starts_with("Caused"));
  }
  lines->resize(kept);
}

/// Returns how many bytes it has read: at most `bytes`, most of them from before the focus.
uint64_t ReadGrownLog(const GrownLog& log, uint64_t bytes, LogClock clock, TimedLines* timed) {
  constexpr size_t kLongestLine = 1000;
  bytes = std::min(bytes, log.size);
  const auto focus = std::ranges::lower_bound(log.growths, timed->focus, {}, &LogGrowth::time);
  const uint64_t end = focus == log.growths.end() ? log.size : focus->size + bytes / 4;
  const uint64_t begin = std::clamp(end, bytes, log.size) - bytes;
  timed->cut = timed->cut || bytes < log.size;
  std::string text(bytes, '\0');
  std::ifstream in(log.file, std::ios::binary);
  in.seekg(static_cast<std::streamoff>(begin));
  text.resize(in.read(text.data(), std::ssize(text)).gcount());
  const std::string node = log.file.parent_path().filename(), file = log.file.filename();
  LineKind level = LineKind::kInfo;
  bool stamped = false;
  const size_t first = timed->lines.size();
  for (size_t at = 0, next = 0; at < text.size(); at = next + 1) {
    next = std::min(text.find('\n', at), text.size());
    if (next == at || (at == 0 && begin > 0)) continue;
    ParsedLogLine line = ParseLogLine(std::string_view(text).substr(at, next - at));
    const auto seen = std::ranges::upper_bound(log.growths, begin + at, {}, &LogGrowth::size);
    const int64_t time = clock.TimeOf(line, seen == log.growths.end() ? kNoTime : seen->time);
    stamped = stamped || line.stamp;
    const bool continues = !line.stamp && (stamped || text[at] == ' ' || text[at] == '\t');
    level = line.level.value_or(continues ? level : LineKind::kInfo);
    if (time == kNoTime) continue;
    timed->lines.push_back(
        {time, level, node, Shorten(line.text, kLongestLine), file, MentionsLeadership(line.text)});
  }
  if (file.starts_with("client")) FoldTracebacks(first, &timed->lines);
  return bytes;
}

}  // namespace

TimedLines ReadTimedLines(const ReportInput& input, uint64_t bytes) {
  const Clock clock(input.history);
  if (!input.test || !clock.has_times()) return {};
  const std::optional<FirstViolation> first = FirstViolationOf(input);
  TimedLines timed{EventsOfRun(input, first), first ? first->focus : clock.end()};
  std::ranges::move(LinesOfCommands(input), std::back_inserter(timed.lines));
  if (!input.run_directory.empty()) {
    std::vector<FaultSpan> skews = input.history.course().faults;
    std::erase_if(skews, [](const FaultSpan& f) {
      return f.fault != "clock" || f.refused || f.asked.time == kNoTime || f.begun.time == kNoTime;
    });
    const std::vector<GrownLog> logs = FindGrownLogs(input.run_directory);
    const FasterTime faster(input.history);
    const LogClock right(OriginOfRun(input), clock.end(),
                         faster.spans().empty() ? INT64_MAX : faster.spans().front().begin.time);
    for (size_t i = 0; i < logs.size(); ++i) {
      LogClock of_node = right;
      const std::string node = logs[i].file.parent_path().filename();
      for (const FaultSpan& fault : skews) {
        if (std::ranges::contains(fault.nodes, node)) of_node.AddSkew(fault);
      }
      bytes -= ReadGrownLog(logs[i], bytes / (logs.size() - i), std::move(of_node), &timed);
    }
  }
  for (TimedLine& line : timed.lines) {
    line.text = Printable(line.text);
    std::ranges::replace(line.text, '\n', ' ');
  }
  std::ranges::stable_sort(timed.lines, {}, &TimedLine::time);
  MarkStalledLines(LogStalls(input.history), &timed.lines);
  return timed;
}

void KeepNearFocus(size_t most, TimedLines* timed) {
  if (timed->lines.size() <= most) return;
  std::vector<std::tuple<int, int64_t, size_t>> ranks;
  for (const TimedLine& line : timed->lines) {
    const bool notable = line.kind >= LineKind::kWarning || line.leadership;
    ranks.emplace_back(!line.file.empty() + !notable, std::abs(line.time - timed->focus),
                       ranks.size());
  }
  std::ranges::sort(ranks);
  ranks.resize(most);
  std::ranges::sort(ranks, {}, [](const auto& rank) { return std::get<2>(rank); });
  std::vector<TimedLine> kept;
  for (const auto& rank : ranks) kept.push_back(std::move(timed->lines[std::get<2>(rank)]));
  timed->lines = std::move(kept);
  timed->cut = true;
}

std::string TimelineText(const TimedLines& timed) {
  constexpr const char* kKinds[] = {"debug", "info", "warning", "error",  "PHASE",
                                    "FAULT", "HEAL", "LEADER",  "ANOMALY"};
  std::string text =
      "# version 1. The logs of all nodes, and Cleave's events in capitals, by the seconds since\n"
      "# the run began. Injected clock skew is taken out.\n";
  if (timed.cut) text += "# The logs are long, so lines far from the first anomaly are left out.\n";
  for (const TimedLine& line : timed.lines) {
    const bool plain = line.file.empty() || line.node.starts_with("--");
    const std::string source = plain ? line.node : Format("{}/{}", line.node, line.file);
    char head[128];
    std::snprintf(head, sizeof head, "%10.4f %-7s %-14.80s ", static_cast<double>(line.time) / 1e9,
                  kKinds[static_cast<size_t>(line.kind)], source.c_str());
    text += Format("{}{}\n", Printable(head), line.text);
  }
  return text;
}

}  // namespace cleave
