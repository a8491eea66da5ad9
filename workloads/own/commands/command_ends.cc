// A fault explains an error while it lasts, and until the command has been served again. Cleave
// does not read the answers, and so it cannot tell service from errors. But it sees a start
// succeed, and a start that outlives a fault and connects again.
#include "workloads/own/commands/command_ends.h"

#include <algorithm>

#include "harness/base/format.h"
#include "harness/history/verdict_words.h"
#include "harness/record/recorded_assertion.h"

namespace cleave {
namespace {

/// For so long after a healing, a store may still stumble, as when an old leader steps down.
constexpr int64_t kAftermathOfFault = 10'000'000'000;
/// Cleave may learn of a new leader so much later than a command.
constexpr int64_t kNewsOfLeader = 2'000'000'000;

/// INT64_MAX if there is none.
int64_t FirstExchangeAfter(const History& history, int64_t time) {
  int64_t first = INT64_MAX;
  for (size_t i = 0; i < history.operations().size() && history.times()[i].call < first; ++i) {
    const int64_t answer = history.times()[i].ret;
    if (history.operations()[i].outcome == Outcome::kOk && answer > time)
      first = std::min(first, answer);
  }
  return first;
}

/// An exit or an election can follow long after the fault that has caused it.
int64_t LastUpheaval(const RunCourse& course, const MarkedCommand& end, int64_t healed) {
  for (const RecordedExit& exit : course.exits) {
    if (exit.time < end.at.time + kNewsOfLeader) healed = std::max(healed, exit.time);
  }
  for (const Leaders::Change& change : course.leaders.named()) {
    const bool first = &change == &course.leaders.named().front();
    if (!first && change.time < end.at.time + kNewsOfLeader) healed = std::max(healed, change.time);
  }
  return healed;
}

}  // namespace

MarkedEnds EndsOfRole(const History& history, RecordedCommand::Role role) {
  MarkedEnds ends = CommandsOf(history);
  std::erase_if(ends, [role](const MarkedCommand& end) { return end.role != role; });
  return ends;
}

Position FirstFailedAssertion(const History& history) {
  for (const RecordedAssertion& one : AssertionsOf(history)) {
    if (one.news == RecordedAssertion::kFailed && !one.command.empty()) return one.at.position;
  }
  return kNever;
}

std::string LastWords(const RecordedCommand& end) {
  return end.said.empty() ? "" : ": " + end.said.substr(end.said.rfind('\n') + 1);
}

std::string WhenAndHow(const MarkedCommand& end) {
  return Format("at {} it {}{}", Duration(end.at.time), end.Ending(), LastWords(end));
}

FaultBehindEnd FindFaultBehind(const History& history, const MarkedEnds& runs,
                               const MarkedCommand& end) {
  using enum FaultBehindEnd::Explains;
  const FaultSpan* last = nullptr;
  int64_t healed = 0;
  for (const FaultSpan& fault : history.course().faults) {
    if (fault.refused || fault.asked.position > end.at.position) continue;
    last = &fault;
    healed = std::max(healed, fault.last() == kNever ? INT64_MAX : fault.healed.time);
  }
  if (last == nullptr) return {};
  const int64_t calm = LastUpheaval(history.course(), end, healed);
  const bool soon = end.at.time - kAftermathOfFault < calm;
  if (end.at.time <= calm || (soon && end.answers == 0)) return {last, kYes};
  const auto has_worked = [&](const MarkedCommand& other) {
    return other.Succeeded() && other.answers > 0 && other.began > calm && other.began < end.began;
  };
  if (std::ranges::any_of(runs, has_worked)) {
    return {last, soon ? kPerhaps : kNo, "it had worked again after the last fault"};
  }
  if (end.connected > calm && FirstExchangeAfter(history, end.began) < last->asked.time) {
    return {last, kPerhaps, "it had outlived the last fault, and had connected again"};
  }
  if (FirstExchangeAfter(history, std::max(calm, end.began)) < end.at.time - kAftermathOfFault) {
    return {last, kPerhaps, "the store had long been answering it again"};
  }
  return {last, kYes};
}

}  // namespace cleave
