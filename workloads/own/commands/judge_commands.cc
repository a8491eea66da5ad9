// Judges a run of a user's commands by how they ended. These laws hold:
//
// - Every start that has failed or was stopped appears in the result.
// - A failure of --run is excused only if a fault explains it, and a check has then asked the
//   store and passed. An assertion that holds excuses nothing.
// - A start that Cleave has stopped is no pass, and what it has left half done is no anomaly.
//
// No result says whether the store is to blame.
#include <algorithm>

#include "harness/base/format.h"
#include "harness/base/words.h"
#include "harness/history/verdict_words.h"
#include "harness/record/recorded_assertion.h"
#include "harness/run/run_part.h"
#include "workloads/own/commands/command_ends.h"
#include "workloads/own/commands/command_record.h"

namespace cleave {
namespace {

Anomaly AnomalyOfEnd(const char* name, const MarkedCommand& end, const std::string& what) {
  return {.name = name,
          .explanation = what + (end.said.empty() ? "" : "\n" + end.said),
          .operations = {},
          .detail = {{"command", end.line},
                     {"time", end.at.time},
                     {"moment", Format("{} {}", end.Subject(), end.Ending())}}};
}

Anomaly FailureOfRun(const MarkedCommand& end, const FaultSpan* fault) {
  std::string when = " before any fault";
  if (fault != nullptr) {
    when = Format(" {} {} that began at {}",
                  fault->last() > end.at.position ? "during the" : "after the", fault->fault,
                  Duration(fault->asked.time));
  }
  Anomaly anomaly =
      AnomalyOfEnd(kCommandFailed, end, Format("{} {}{}.", end.Subject(), end.Ending(), when));
  // This is only where the failure was noticed. Its cause may lie much earlier.
  anomaly.detail["event"] = end.at.position;
  return anomaly;
}

/// Whether the assertions of --run have judged its work, although Cleave has stopped it.
bool AssertionsJudgeLoad(const History& history, const MarkedCommand& stopped) {
  const RunCourse& course = history.course();
  const Position from = stopped.stop == RecordedCommand::kPlanned ? 0 : course.phases.heal.position;
  return std::ranges::any_of(AssertionsOf(history), [from](const RecordedAssertion& one) {
    return one.JudgesRun() && one.at.position >= from;
  });
}

/// It may be the last word of --run; "" if there is none.
std::string UnreachedAlways(const History& history) {
  const std::vector<RecordedAssertion> all = AssertionsOf(history);
  for (const RecordedAssertion& one : all) {
    if (one.kind != RecordedAssertion::kAlways || one.command != "--run") continue;
    const auto reached = [&one](const RecordedAssertion& other) {
      return other.id == one.id && other.news != RecordedAssertion::kDeclared;
    };
    if (std::ranges::none_of(all, reached)) return one.Name();
  }
  return "";
}

class CommandsJudge {
 public:
  explicit CommandsJudge(const History& history)
      : history_(history),
        runs_(EndsOfRole(history, RecordedCommand::kRun)),
        checks_(EndsOfRole(history, RecordedCommand::kCheck)),
        check_asks_store_(std::ranges::any_of(checks_, &RecordedCommand::answers)) {}

  CheckResult Judge() {
    if (std::ranges::any_of(runs_, &RecordedCommand::answers)) {
      JudgeFailures();
      JudgeLastStart();
    } else {
      doubts_.emplace_back("--run has not worked with the store");
    }
    if (!checks_.empty()) JudgeChecks();
    ListEnds(runs_);
    ListEnds(checks_);
    result_.anomaly_count = result_.anomalies.size();
    result_.data["exchanges"] = AnswersInHistory(history_);
    result_.data["starts"] = runs_.size();
    LeaveOut("a consistency model and lost writes",
             "Cleave did not see the operations of your command");
    if (!result_.anomalies.empty()) {
      result_.verdict = Verdict::kInvalid;
      result_.reason = WhatHappened(result_.anomalies[0].explanation);
      result_.reason.pop_back();
      result_.reason += ends_;
    } else if (!doubts_.empty()) {
      result_.verdict = Verdict::kUnknown;
      result_.reason = Join(doubts_, "; ") + ends_;
    } else {
      result_.reason = Format("{}; no consistency model was checked", Join(passed_, "; "));
      const bool asserts =
          std::ranges::any_of(AssertionsOf(history_), &RecordedAssertion::JudgesRun);
      const std::string passed = check_asks_store_ ? "Your check passed."
                                 : asserts         ? "No assertion of your command failed."
                                                   : "Your command passed every time.";
      result_.data["headline"] = Format("{} No consistency model was checked.", passed);
    }
    return std::move(result_);
  }

 private:
  void LeaveOut(std::string subject, std::string cause) {
    result_.unchecked.push_back({CheckEnding::kDoesNotApply, std::move(subject), std::move(cause)});
  }

  /// Whatever the verdict is, it names each kind of end but a pass.
  void ListEnds(const MarkedEnds& all) {
    std::map<std::string, std::vector<const MarkedCommand*>> kinds;
    for (const MarkedCommand& end : all) {
      if (!end.Succeeded()) kinds[end.Ending()].push_back(&end);
      if (end.HowItEnded() == RecordedCommand::kUnclear && kinds[end.Ending()].size() == 1)
        doubts_.push_back(Format("{} {}", end.Subject(), end.Ending()));
    }
    for (const auto& [ending, ends] : kinds) {
      const MarkedCommand& first = *ends.front();
      result_.data["ends"].push_back(
          {{"command", first.Option()}, {"ending", ending}, {"starts", ends.size()}});
      const std::string share = Format("{} of {} of {}", Grouped(ends.size()),
                                       CountOf(all.size(), "start"), first.Option());
      ends_ += Format("; in {}, it {}", share, ending);
      LeaveOut(share, (ends.size() > 1 ? "the first time, " : "") + WhenAndHow(first));
    }
  }

  std::string ConsequenceOf(const MarkedCommand& end, const FaultBehindEnd& behind) const {
    if (behind.fault == nullptr) return "Your command fails on a healthy store.";
    if (end.Inexcusable()) return "No fault explains an abort or a memory error.";
    if (behind.explains == FaultBehindEnd::kNo)
      return Format("No fault explains that, because {}.", behind.why_not);
    if (!checks_.empty()) return "--check never asked the store, so it excuses no failure.";
    if (std::ranges::none_of(runs_, &RecordedCommand::Succeeded)) {
      return "No start of your command has passed, so also try it with --nemesis none. A store may "
             "answer with errors during a fault, so this alone shows no bug of the store.";
    }
    return "Your command did not withstand the faults. A store may answer with errors then, so "
           "this alone shows no bug of the store.";
  }

  void JudgeFailures() {
    size_t explained = 0, unexplained = 0;
    // The assertion says more than the exit codes that follow it.
    const Position refuted = FirstFailedAssertion(history_);
    for (const MarkedCommand& end : runs_) {
      if (!end.Failed()) continue;
      if (end.at.position > refuted) {
        doubts_.push_back(end.Subject() + " " + end.Ending() +
                          (end.assertion.empty() ? " after an assertion had failed" : ""));
        return;
      }
      const FaultBehindEnd behind = FindFaultBehind(history_, runs_, end);
      if (!check_asks_store_ || end.Inexcusable() || behind.explains == FaultBehindEnd::kNo) {
        result_.anomalies.push_back(FailureOfRun(end, behind.fault));
        result_.data["consequence"] = ConsequenceOf(end, behind);
        return;
      }
      if (behind.explains == FaultBehindEnd::kYes) {
        ++explained;
      } else if (++unexplained == 1) {
        doubts_.push_back(Format("Cleave cannot tell whether a fault made {} fail: {}, but {}",
                                 end.Subject(), behind.why_not, WhenAndHow(end)));
      }
    }
    passed_.push_back(Format("--run was started {}{}", CountOf(runs_.size(), "time"),
                             explained == 0
                                 ? " and never failed"
                                 : Format(", and faults explain its {}, so only the check counts",
                                          CountOf(explained, "failure"))));
  }

  void JudgeLastStart() {
    const MarkedCommand& last = runs_.back();
    if (last.HowItEnded() > RecordedCommand::kStopped && last.assertion.empty()) {
      doubts_.push_back(Format("{} did not succeed again after the faults, and {}{}",
                               last.Subject(), last.Ending(), LastWords(last)));
    }
    if (!last.stopped) return;
    const std::string unreached = UnreachedAlways(history_);
    if (last.stop == RecordedCommand::kCutShort) {
      const bool violated = !history_.course().Marks({kViolationMark}).empty();
      doubts_.push_back(Format("{} was stopped {}", last.Subject(),
                               violated ? "after a violation" : "with the run"));
    } else if (!check_asks_store_ && !AssertionsJudgeLoad(history_, last)) {
      doubts_.push_back(
          Format("{} had not ended when the run did, so its result is not known: give it more "
                 "--time-limit or --recovery-time, or judge a load that never ends with assertions "
                 "or with a --check that asks the store",
                 last.Subject()));
    } else if (last.stop == RecordedCommand::kOverdue && !unreached.empty()) {
      doubts_.push_back(Format(
          "Cleave stopped {} before it had reached {}: give it more --recovery-time, or --endless",
          last.Subject(), unreached));
    }
  }

  /// Returns whether the tries of the check at this moment have ended with a pass.
  bool JudgeTries(RecordedCommand::Moment moment, const std::string& cause) {
    MarkedEnds tries = checks_;
    std::erase_if(tries, [moment](const MarkedCommand& end) { return end.moment != moment; });
    const auto refutes = [this](const MarkedCommand& end) {
      return end.Refutes(checks_.front().answers > 0);
    };
    const MarkedCommand& last = tries.back();
    if (last.Succeeded()) {
      if (const auto failed = std::ranges::find_if(tries, refutes); failed != tries.end()) {
        doubts_.push_back(Format(
            "{} passed after {} only when it ran again: {}; a check asks for another try with the "
            "exit code 75",
            last.Subject(), cause, WhenAndHow(*failed)));
      }
      return true;
    }
    const MarkedCommand& settled =
        last.stopped && tries.size() > 1 ? tries[tries.size() - 2] : last;
    if (!settled.assertion.empty() || last.stop == RecordedCommand::kCutShort) {
      doubts_.push_back(Format("{} {}", last.Subject(), last.Ending()));
    } else if (refutes(settled)) {
      JudgeRefutation(settled, cause);
    } else if (last.HowItEnded() != RecordedCommand::kUnclear) {
      const bool unanswered = settled.HowItEnded() == RecordedCommand::kError;
      doubts_.push_back(Format("{} did not decide within --recovery-time after {}, and {}{}{}",
                               last.Subject(), cause, settled.Ending(),
                               unanswered ? " without an answer of the store" : "",
                               LastWords(settled)));
    }
    return false;
  }

  void JudgeRefutation(const MarkedCommand& check, const std::string& cause) {
    const bool restarted = check.moment == RecordedCommand::kAfterRestart;
    const bool stopped = !restarted && !runs_.empty() && runs_.back().stopped;
    if (stopped && runs_.back().stop != RecordedCommand::kPlanned) {
      doubts_.push_back(Format(
          "{} {}{}; but Cleave had stopped --run, which may have left its work half done: give it "
          "more --recovery-time, or --endless if it may be stopped at any moment",
          check.Subject(), check.Ending(), LastWords(check)));
      return;
    }
    result_.anomalies.insert(
        result_.anomalies.begin(),
        AnomalyOfEnd(kCheckFailed, check,
                     Format("{} failed after {}, and had passed before.", check.Subject(), cause)));
    std::string consequence = restarted ? "Your command did not run in between."
                                        : "The cause may be in the store or in your command.";
    if (stopped) consequence += " Cleave had stopped --run with a signal, as --endless allows.";
    if (check.code != 1 && !check.Inexcusable()) {
      consequence +=
          Format(" The check {} each time, and only 75 asks for another try.", check.Ending());
    }
    result_.data["consequence"] = consequence;
  }

  void JudgeChecks() {
    const auto tried = [this](RecordedCommand::Moment moment) {
      return std::ranges::contains(checks_, moment, &MarkedCommand::moment);
    };
    if (!tried(RecordedCommand::kAfterFaults)) {
      if (doubts_.empty()) doubts_.emplace_back("the run ended before --check could judge it");
      return;
    }
    const std::string middle = history_.course().faults.empty() ? "--run" : "the faults";
    const bool restarted = tried(RecordedCommand::kAfterRestart);
    if (JudgeTries(RecordedCommand::kAfterFaults, middle) && restarted)
      JudgeTries(RecordedCommand::kAfterRestart, "the audit's restart");
    passed_.insert(passed_.begin(), Format("--check passed before and after {}{}", middle,
                                           restarted ? ", and after a restart" : ""));
    if (!check_asks_store_) LeaveOut("the store's data", "--check never asked the store");
    if (!restarted) LeaveOut("--check after a restart", "the audit made none");
  }

  const History& history_;
  const MarkedEnds runs_, checks_;
  const bool check_asks_store_;
  std::vector<std::string> doubts_, passed_;
  std::string ends_;  // for a verdict that does not list what was not checked
  CheckResult result_;
};

}  // namespace

CheckResult JudgeCommands(const History& history) { return CommandsJudge(history).Judge(); }

}  // namespace cleave
