// See history_clock.h.
#include "harness/record/history_clock.h"

#include <algorithm>
#include <cstdio>

#include "harness/base/format.h"
#include "harness/base/json_at.h"
#include "harness/history/run_course.h"
#include "harness/history/verdict_words.h"

namespace cleave {

const Json& EvidenceOfPlace(const FaultSpan& fault) {
  static const Json kNone;
  for (const Json* value : {&fault.injected, &fault.removed}) {
    if (At(At(*value, "evidence"), "place").is_string()) return At(*value, "evidence");
  }
  return kNone;
}

Clock::Clock(const History& history) : history_(history) {
  for (const Times& times : history.times()) has_times_ = has_times_ && times.call != kNoTime;
  for (size_t i = 0; i < history.operations().size(); ++i) {
    end_ = std::max({end_, Call(i), Return(i)});
  }
  for (const auto& [kind, moments] : history.course().moments) {
    for (const FaultMoment& moment : moments) end_ = std::max(end_, At(moment));
  }
}

int64_t Clock::Call(size_t operation) const {
  return has_times_ ? history_.times()[operation].call : history_.operations()[operation].call;
}

int64_t Clock::Return(size_t operation) const {
  const Operation& op = history_.operations()[operation];
  if (!has_times_) return op.ret == kNever ? kNoTime : op.ret;
  const Times& times = history_.times()[operation];
  return times.ret == kNoTime ? kNoTime : std::max(times.ret, times.call);
}

int64_t Clock::At(const FaultMoment& moment) const {
  if (!moment) return kNoTime;
  return has_times_ ? std::max<int64_t>(moment.time, 0) : moment.position;
}

std::string Clock::Text(int64_t time) const {
  if (time == kNoTime) return "–";
  if (!has_times_) return Format("event {}", Grouped(time));
  char text[32];
  std::snprintf(text, sizeof text, "%.3f s", static_cast<double>(time) / 1e9);
  return text;
}

std::vector<LeaderNamed> LeadersNamed(const History& history) {
  const Clock clock(history);
  const RunCourse& course = history.course();
  std::vector<LeaderNamed> leaders;
  const int64_t end = course.phases.heal ? clock.At(course.phases.heal) : INT64_MAX;
  for (const Leaders::Report& report : course.leaders.reports()) {
    if (report.guessed || !report.group.empty()) continue;
    const int64_t time = clock.At(report);
    if (leaders.empty() && report.node.empty()) continue;
    if (!leaders.empty() && leaders.back().time < end && end < time) leaders.push_back({end, ""});
    leaders.push_back({time, report.node});
  }
  if (leaders.empty()) return leaders;
  const int64_t last = leaders.back().time;
  leaders.push_back({std::max(last, last <= end ? std::min(end, clock.end()) : clock.end()), ""});
  return leaders;
}

}  // namespace cleave
