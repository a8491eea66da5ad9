// Judges whether a user's commands have worked with the store at all, and fits the run's figures to
// their exchanges.
#include <algorithm>
#include <optional>

#include "checkers/run/run_checkers.h"
#include "harness/base/format.h"
#include "harness/base/json_at.h"
#include "harness/history/verdict_words.h"
#include "harness/record/recorded_assertion.h"
#include "harness/run/run_part.h"
#include "workloads/own/commands/command_ends.h"
#include "workloads/own/commands/command_record.h"

namespace cleave {
namespace {

/// Such a driver has usually caught an error at each step, so its exit code says nothing.
bool OnlyDeclaresAssertions(const History& history) {
  bool declares = false;
  for (const RecordedAssertion& one : AssertionsOf(history)) {
    if (one.command.empty()) continue;
    if (one.news == RecordedAssertion::kHeld || one.news == RecordedAssertion::kFailed)
      return false;
    if (one.news == RecordedAssertion::kDeclared && one.kind == RecordedAssertion::kAlways)
      declares = true;
  }
  return declares;
}

std::vector<std::string> WhatExchangesLack(const History& history) {
  const MarkedEnds runs = EndsOfRole(history, RecordedCommand::kRun);
  const std::string command = runs.empty() ? "--run" : runs.back().Subject();
  std::string last;
  if (!runs.empty())
    last = Format("; the last start {}{}", runs.back().Ending(), LastWords(runs.back()));
  std::optional<Position> first_answer;
  Position last_answer = 0;
  for (const Operation& op : history.operations()) {
    if (op.outcome != Outcome::kOk) continue;
    first_answer = std::min(first_answer.value_or(kNever), op.ret);
    last_answer = std::max(last_answer, op.ret);
  }
  if (!first_answer) {
    return {
        Format("{} never got an answer from the store that Cleave could see: it must connect to "
               "$STORE_URL over TCP, and neither from a container nor, on a store that Cleave has "
               "not started, through io_uring{}",
               command, last)};
  }
  std::vector<std::string> lacks;
  const RunCourse& course = history.course();
  Position healed = 0;
  for (const FaultSpan& fault : course.faults) {
    if (fault.last() != kNever) healed = std::max(healed, fault.last());
  }
  if (!course.faults.empty() && !course.phases.faults_from_start &&
      course.faults.back().asked.position < *first_answer) {
    lacks.push_back(Format("{} got its first answer only after the faults", command));
  }
  // Only with --once is a start that has passed so early the only one. The faults end with it.
  const bool once = runs.size() == 1 && runs[0].Succeeded() && runs[0].at.position < healed &&
                    runs[0].at.position < course.phases.heal.position;
  if (last_answer < healed && !once && history.course().Marks({kViolationMark}).empty())
    lacks.push_back(Format("{} got no answer after the last fault{}", command, last));
  if (EndsOfRole(history, RecordedCommand::kCheck).empty() && OnlyDeclaresAssertions(history))
    lacks.push_back(
        Format("{} has an Always, but none of its assertions has held or failed", command));
  return lacks;
}

}  // namespace

void FitFiguresToExchanges(const History& history, CheckResult* result) {
  Json& data = result->data;
  if (!data.contains("answers")) return;
  data.erase("latency-ms");
  data.erase("by-node");
  // An error is an answer too, and a command may pause by itself.
  data.erase("served-share");
  // Nobody knows which exchanges were writes.
  data.erase("write-gap-ms");
  for (Json& fault : data["faults"]) fault.erase("write-gap-ms");
  // The count of `availability` covers the operations that ended before the clients stopped.
  std::vector<int64_t> ends;
  for (size_t i = 0; i < history.operations().size(); ++i) {
    if (history.operations()[i].outcome == Outcome::kOk) ends.push_back(history.times()[i].ret);
  }
  std::ranges::sort(ends);
  const size_t counted = std::min<size_t>(CountAt(data, "answers"), ends.size());
  data["answers"] = counted == 0 ? 0 : AnswersInHistory(history, ends[counted - 1]);
}

CheckResult JudgeVacuousCommands(const History& history, const CheckOptions& options) {
  const uint64_t answers = AnswersInHistory(history);
  // If the store never answered, no fault has begun, and the verdict need not list each one.
  return JudgeFaultsAlone(history, answers > 0 ? options : CheckOptions(),
                          WhatExchangesLack(history),
                          Format("the store answered --run about {}", CountOf(answers, "time")));
}

}  // namespace cleave
