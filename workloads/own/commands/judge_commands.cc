// Judges a run of a user's commands by how they ended, and by their exchanges with the store.
//
// With --check, a fault excuses all but a memory error of --run, which must work again at the end.
// Without it, each failure of --run is an anomaly. Neither says whether the store is to blame.
// Assertions do not change that, because a test may also fail in its own way.
#include <algorithm>
#include <optional>

#include "checkers/run/run_checkers.h"
#include "harness/base/json_at.h"
#include "harness/base/words.h"
#include "harness/history/run_course.h"
#include "harness/history/verdict_words.h"
#include "harness/record/recorded_assertion.h"
#include "harness/run/run_part.h"
#include "workloads/own/commands/command_record.h"

namespace cleave {
namespace {

using MarkedEnds = std::vector<MarkedCommand>;

MarkedEnds EndsOfRole(const History& history, RecordedCommand::Role role) {
  MarkedEnds ends = CommandsOf(history);
  std::erase_if(ends, [role](const MarkedCommand& end) { return end.role != role; });
  return ends;
}

/// The last fault that was asked for before the command ended; nullptr if there is none.
const FaultSpan* LastFaultBefore(const History& history, const MarkedCommand& end) {
  const FaultSpan* last = nullptr;
  for (const FaultSpan& fault : history.course().faults) {
    if (fault.asked.position < end.at.position) last = &fault;
  }
  return last;
}

Anomaly AnomalyOfEnd(const char* name, const MarkedCommand& end, const std::string& what) {
  return {.name = name,
          .explanation = what + (end.said.empty() ? "" : "\n" + end.said),
          .operations = {},
          .detail = {{"command", end.line},
                     {"time", end.at.time},
                     {"moment", end.Subject() + " " + end.Ending()}}};
}

Anomaly FailureOfRun(const MarkedCommand& end, const FaultSpan* fault) {
  std::string when = " before any fault";
  if (fault != nullptr) {
    when = (fault->last() > end.at.position ? " during the " : " after the ") + fault->fault +
           " that began at " + Duration(fault->asked.time);
  }
  Anomaly anomaly =
      AnomalyOfEnd(kCommandFailed, end, end.Subject() + " " + end.Ending() + when + ".");
  // This is only where the failure was noticed. Its cause may lie much earlier.
  anomaly.detail["event"] = end.at.position;
  return anomaly;
}

/// Where the first assertion of a command failed; kNever if none did. That ends the run.
Position FirstFailedAssertion(const History& history) {
  for (const RecordedAssertion& one : AssertionsOf(history)) {
    if (one.news == RecordedAssertion::kFailed && !one.command.empty()) return one.at.position;
  }
  return kNever;
}

std::string LastWords(const RecordedCommand& end) {
  return end.said.empty() ? "" : ": " + end.said.substr(end.said.rfind('\n') + 1);
}

class CommandsJudge {
 public:
  explicit CommandsJudge(const History& history)
      : history_(history),
        runs_(EndsOfRole(history, RecordedCommand::kRun)),
        checks_(EndsOfRole(history, RecordedCommand::kCheck)),
        asserts_(std::ranges::any_of(AssertionsOf(history), &RecordedAssertion::JudgesRun)) {}

  CheckResult Judge() {
    JudgeRuns();
    if (!checks_.empty()) JudgeChecks();
    result_.anomaly_count = result_.anomalies.size();
    result_.data["exchanges"] = AnswersInHistory(history_);
    result_.data["starts"] = runs_.size();
    result_.unchecked.push_back({CheckEnding::kDoesNotApply, "a consistency model and lost writes",
                                 "Cleave did not see the operations of your command"});
    if (!result_.anomalies.empty()) {
      result_.verdict = Verdict::kInvalid;
      result_.reason = WhatHappened(result_.anomalies[0].explanation);
      result_.reason.pop_back();
    } else if (!doubts_.empty()) {
      result_.verdict = Verdict::kUnknown;
      result_.reason = Join(doubts_, "; ");
    } else {
      result_.reason = Join(passed_, "; ") + "; no consistency model was checked";
      const std::string passed = !checks_.empty() ? "Your check passed."
                                 : asserts_       ? "No assertion of your command failed."
                                                  : "Your command passed every time.";
      result_.data["headline"] = passed + " No consistency model was checked.";
    }
    return std::move(result_);
  }

 private:
  std::string ConsequenceOf(const MarkedCommand& end, const FaultSpan* fault) const {
    if (fault == nullptr) return "Your command fails on a healthy store.";
    if (end.HadMemoryError()) return "Your command had a memory error, which no fault explains.";
    if (std::ranges::none_of(runs_, &RecordedCommand::Succeeded)) {
      return "No start of your command has passed, so also try it with --nemesis none. A store may "
             "answer with errors during a fault, so this alone shows no bug of the store.";
    }
    return "Your command did not withstand the faults. A store may answer with errors then, so "
           "this alone shows no bug of the store.";
  }

  /// Whether the command had worked again after the fault, before this start.
  bool FailsLate(const MarkedCommand& end, const FaultSpan& fault) const {
    return fault.last() < end.at.position && std::ranges::any_of(
                                                 runs_,
                                                 [&](const auto& other) {
                                                   return other.Succeeded() &&
                                                          other.began > fault.healed.time &&
                                                          other.at.position < end.at.position;
                                                 });
  }

  void JudgeRuns() {
    bool reached = false;
    size_t explained = 0;
    std::vector<const MarkedCommand*> late;
    // The assertion says more than the exit codes that follow it.
    const Position refuted = FirstFailedAssertion(history_);
    for (const MarkedCommand& end : runs_) {
      reached = reached || end.answers > 0;
      if (!end.Failed() || !reached) continue;
      if (end.at.position > refuted) {
        doubts_.push_back(end.Subject() + " " + end.Ending() + " after an assertion had failed");
        return;
      }
      const FaultSpan* const fault = LastFaultBefore(history_, end);
      if (fault != nullptr && !checks_.empty() && !end.HadMemoryError()) {
        ++explained;
        if (FailsLate(end, *fault)) late.push_back(&end);
      } else if (result_.anomalies.empty()) {
        result_.anomalies.push_back(FailureOfRun(end, fault));
        result_.data["consequence"] = ConsequenceOf(end, fault);
      }
    }
    // A store may still end connections then, as when an old leader steps down.
    if (!late.empty()) {
      result_.unchecked.push_back(
          {CheckEnding::kDoesNotApply, "the cause of " + CountOf(late.size(), "late failure"),
           "--run had worked again after the last fault, but at " + Duration(late[0]->at.time) +
               " it " + late[0]->Ending() + LastWords(*late[0])});
    }
    if (explained > 0 && std::ranges::none_of(runs_, &RecordedCommand::Succeeded)) {
      result_.unchecked.push_back({CheckEnding::kDoesNotApply, "the result of --run",
                                   "each start failed or was stopped, so only --check has judged"});
    }
    if (!reached) {
      doubts_.emplace_back("--run has not worked with the store");
      return;
    }
    const MarkedCommand& last = runs_.back();
    if (last.Failed()) {
      doubts_.push_back(last.Subject() +
                        " did not succeed again within --recovery-time after the " +
                        "faults, and " + last.Ending() + LastWords(last));
    } else if (last.stopped && checks_.empty() && !asserts_) {
      if (!history_.course().Marks({kViolationMark}).empty()) {
        doubts_.push_back(last.Subject() + " was stopped after a violation");
        return;
      }
      doubts_.push_back(last.Subject() + " had not ended when the run did, so its result is not " +
                        "known: give it more --time-limit or --recovery-time, or judge a load " +
                        "that never ends with --check or with assertions");
    }
    passed_.push_back("--run was started " + CountOf(runs_.size(), "time") +
                      (explained == 0 ? " and never failed"
                                      : ", and its " + CountOf(explained, "failure") +
                                            " came after faults, so only the check counts"));
  }

  const MarkedCommand* LastCheckAt(RecordedCommand::Moment moment) const {
    const auto last =
        std::ranges::find(checks_.rbegin(), checks_.rend(), moment, &MarkedCommand::moment);
    return last == checks_.rend() ? nullptr : &*last;
  }

  void JudgeChecks() {
    const MarkedCommand* const healed = LastCheckAt(RecordedCommand::kAfterFaults);
    const MarkedCommand* const restarted = LastCheckAt(RecordedCommand::kAfterRestart);
    if (healed == nullptr) {
      if (doubts_.empty()) doubts_.emplace_back("the run ended before --check could judge it");
      return;
    }
    const bool faults = !history_.course().faults.empty();
    const std::string middle = faults ? "the faults" : "--run";
    const MarkedCommand& last = restarted != nullptr ? *restarted : *healed;
    const std::string cause = restarted != nullptr ? "the audit's restart" : middle;
    if (last.Refutes(checks_.front().answers > 0)) {
      result_.anomalies.insert(
          result_.anomalies.begin(),
          AnomalyOfEnd(kCheckFailed, last,
                       last.Subject() + " failed after " + cause + ", and had passed before."));
      std::string consequence = "The cause may be in the store or in your command.";
      if (restarted != nullptr) consequence = "Your command did not run in between.";
      if (restarted == nullptr && !runs_.empty() && runs_.back().stopped)
        consequence += " Cleave had stopped --run with a signal, because it did not end by itself.";
      result_.data["consequence"] = consequence;
    } else if (!last.Succeeded()) {
      const char* const unanswered = last.code == 1 ? " without an answer of the store" : "";
      doubts_.push_back(last.Subject() + " did not decide within --recovery-time after " + cause +
                        ", and " + last.Ending() + unanswered + LastWords(last));
    }
    passed_.insert(passed_.begin(), "--check passed before and after " + middle +
                                        (restarted != nullptr ? ", and after a restart" : ""));
    if (std::ranges::all_of(checks_, [](const MarkedCommand& end) { return end.answers == 0; })) {
      result_.unchecked.push_back(
          {CheckEnding::kDoesNotApply, "the store's data", "--check never asked the store"});
    }
    if (restarted != nullptr) return;
    result_.unchecked.push_back(
        {CheckEnding::kDoesNotApply, "--check after a restart", "the audit made none"});
  }

  const History& history_;
  const MarkedEnds runs_, checks_;
  const bool asserts_;  // --run has evaluated an Always, so it need not end.
  std::vector<std::string> doubts_, passed_;
  CheckResult result_;
};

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
  if (!runs.empty()) last = "; the last start " + runs.back().Ending() + LastWords(runs.back());
  std::optional<Position> first_answer, last_call;
  for (const Operation& op : history.operations()) {
    if (op.outcome != Outcome::kOk) continue;
    first_answer = std::min(first_answer.value_or(kNever), op.ret);
    last_call = op.call;
  }
  if (!first_answer || !last_call) {
    return {command + " never got an answer from the store over TCP: it must connect to " +
            "$STORE_URL" + last};
  }
  std::vector<std::string> lacks;
  const RunCourse& course = history.course();
  Position healed = 0;
  for (const FaultSpan& fault : course.faults) {
    if (fault.last() != kNever) healed = std::max(healed, fault.last());
  }
  if (!course.faults.empty() && !course.phases.faults_from_start &&
      course.faults.back().asked.position < *first_answer) {
    lacks.push_back(command + " got its first answer only after the faults");
  }
  if (*last_call < healed && FirstFailedAssertion(history) == kNever)
    lacks.push_back(command + " got no answer after the last fault" + last);
  if (EndsOfRole(history, RecordedCommand::kCheck).empty() && OnlyDeclaresAssertions(history))
    lacks.push_back(command + " has an Always, but none of its assertions has held or failed");
  return lacks;
}

}  // namespace

CheckResult JudgeCommands(const History& history) { return CommandsJudge(history).Judge(); }

void FitFiguresToExchanges(const History& history, CheckResult* result) {
  Json& data = result->data;
  if (!data.contains("answers")) return;
  data.erase("latency-ms");
  data.erase("by-node");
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
                          "the store answered --run about " + CountOf(answers, "time"));
}

}  // namespace cleave
