// See judge_directory.h.
#include "harness/verdict/judge_directory.h"

#include <algorithm>

#include "harness/base/format.h"
#include "harness/base/words.h"
#include "harness/history/verdict_words.h"
#include "harness/record/findings/accepted.h"
#include "harness/record/recorded_assertion.h"
#include "harness/record/run_directory.h"
#include "harness/verdict/crash_anomaly.h"
#include "harness/verdict/directory_coverage.h"

namespace cleave {
namespace {

/// The headline and the advice, in the order of DirectoryRecord::Vacuity.
constexpr std::pair<const char*, const char*> kWordsOfVacuity[] = {
    {"", ""},
    {"--run printed no line after a write, so it made no promise that a crash could break.",
     "print a line to standard output after each commit; standard error does not count"},
    {"Cleave has not seen the lines of --run in time, so it cannot tell when they were promised.",
     "flush each line, and let no pipe stand between the program and Cleave"},
    {"--dump prints the same at every line of --run, so it cannot show a lost commit.",
     "let --dump print all that the store holds, and let --run print a line after each commit"}};

class DirectoryJudge {
 public:
  DirectoryJudge(const TestRecord& test, DirectoryRecord record)
      : test_(test), record_(std::move(record)) {}

  Judgement Judge() {
    check_.checker = kStatesCheck;
    check_.data = {{"states", record_.states},
                   {"coverage", ToJson(record_)["coverage"]},
                   {"recoveries", record_.recoveries},
                   {"syncs", record_.syncs},
                   {"failed-syncs", record_.failed_syncs},
                   {"failed-writes", record_.failed_writes},
                   {"lives", record_.lives},
                   {"complete", record_.complete}};
    if (record_.states > 0) {
      summary_.load = CoverageOfDirectory(record_, test_.options);
      summary_.untried = UntriedOfDirectory(record_, test_.options);
    }
    Decide();
    check_.judged_data = record_.states > 0;
    check_.anomaly_count = check_.anomalies.size();
    summary_.tested =
        Format("directory, {} and {} of --run, {} in {}", CountOf(record_.calls, "call"),
               CountOf(record_.lines, "line"), CountOf(record_.states, "state"),
               Duration(static_cast<int64_t>(record_.milliseconds) * 1'000'000));
    Judgement judgement = {check_.verdict, {check_}};
    if (!test_.error.empty()) {
      judgement.results.push_back({"environment", Verdict::kUnknown, test_.error, {}, 0, {}});
    } else if (test_.interrupted) {
      judgement.results.push_back({"interrupted", Verdict::kUnknown, "it was stopped", {}, 0, {}});
    }
    judgement.summary = summary_;
    judgement.left_out = LeftOut();
    return judgement;
  }

 private:
  void End(Verdict verdict, std::string headline, std::string reason) {
    check_.verdict = verdict;
    summary_.headline = std::move(headline);
    check_.reason = std::move(reason);
  }

  void JudgeFailedRun(const RecordedCommand& run) {
    const std::string subject = Format("{} {}", SubjectOf(run, test_.options), run.Ending());
    if (record_.runs_elsewhere) {
      return End(Verdict::kUnknown,
                 Format("{} on Cleave's disk, but not in an ordinary directory.", subject),
                 "{data} is a file system of its own, so make new files there or in $TMPDIR" +
                     run.Quote());
    }
    const std::string words = Format("{} without any fault.", subject);
    const char* const name = run.assertion.empty() ? kCommandFailed : kAssertionFailed;
    check_.anomalies.push_back({name, Format("{}\n{}", words, run.said), {}, kNoKey, nullptr});
    summary_.anomaly = 1;
    summary_.consequence = "No crash was tried.";
    End(Verdict::kInvalid, words, Format("{} failed", run.Option()));
  }

  /// Returns whether any is not accepted.
  bool JudgeFindings() {
    uint64_t failed = 0;
    for (const CrashFinding& one : record_.findings) {
      if (IsAccepted(one, test_.options.known)) {
        accepted_.push_back(IdOfCrash(one));
        check_.data["accepted"].push_back(DetailOfCrash(one));
      } else {
        check_.anomalies.push_back(AnomalyOfCrash(one));
        failed += one.states;
      }
    }
    if (!accepted_.empty()) summary_.caveat = Format("--known has accepted {}.", Join(accepted_));
    if (check_.anomalies.empty()) return false;
    const std::string reason = Format("the check failed on {} of {}, for {}", Grouped(failed),
                                      CountOf(std::max(failed, record_.states), "state"),
                                      CountOf(check_.anomalies.size(), "cause"));
    summary_.anomaly = 1;
    summary_.consequence = Format("T{}.", reason.substr(1));
    End(Verdict::kInvalid, WhatHappened(check_.anomalies[0].explanation), reason);
    return true;
  }

  void Decide() {
    if (record_.failed_run) return JudgeFailedRun(*record_.failed_run);
    if (JudgeFindings()) return;
    if (const std::optional<CrashFinding>& state = record_.undecided) {
      check_.data["undecided"] = DetailOfCrash(*state);
      return End(Verdict::kUnknown, state->headline,
                 Format("{} {} {}", state->crash, AnswerInFinding(*state), KeptStateLine(*state)));
    }
    if (!test_.error.empty() || test_.interrupted) {
      return End(Verdict::kUnknown, "The test did not come to its end.", "it did not finish");
    }
    if (!record_.stopped_run.empty()) {
      return End(Verdict::kUnknown, Format("Cleave stopped --run when {}.", record_.stopped_run),
                 "the rest of --run was not tried; make it shorter, or raise --time-limit");
    }
    if (record_.changes == 0) {
      return End(Verdict::kVacuous, "--run wrote nothing into {data}, so no crash could harm it.",
                 "let --run keep its files in {data}");
    }
    if (const auto& [headline, advice] = kWordsOfVacuity[record_.vacuity]; *headline != '\0') {
      return End(Verdict::kVacuous, headline, advice);
    }
    if (!record_.tried_each_kind) {
      return End(Verdict::kUnknown, "The time was over before each kind of crash had its turn.",
                 "raise --time-limit, or make your commands shorter");
    }
    if (record_.unmet_faults > record_.failed_syncs + record_.failed_writes) {
      return End(Verdict::kUnknown, "Most calls that were to fail did not come again.",
                 "let --run make the same calls each time");
    }
    if (record_.states == 0) {
      return End(Verdict::kVacuous, "No fault took effect.", "--run made no call that could fail");
    }
    Pass();
  }

  void Pass() {
    const std::string states = CountOf(record_.states, "state");
    std::string headline = test_.options.dump.empty() ? "Your check passed" : "Your dump was right";
    headline += record_.complete ? Format(" on all {} that Cleave made", states)
                                 : Format(" on the {} for which there was time", states);
    if (!accepted_.empty())
      headline += Format(", apart from {}", CountOf(accepted_.size(), "known finding"));
    if (record_.accepts_start) headline += ", but durability was not checked";
    check_.unchecked = UncheckedOfDirectory(record_);
    for (const Unchecked& one : check_.unchecked) summary_.unchecked.push_back(one.Words());
    End(Verdict::kValid, headline + ".", Format("the check passed on {}", states));
  }

  Omissions LeftOut() const {
    Omissions omissions;
    if (record_.states > 0 && !record_.coverage.empty()) omissions.struck.insert("crash-point");
    if (record_.failed_syncs + record_.failed_writes > 0) omissions.struck.insert("error-point");
    omissions.seconds = static_cast<double>(record_.milliseconds) / 1e3;
    omissions.cut_short = check_.verdict == Verdict::kInvalid && !record_.complete;
    return omissions;
  }

  const TestRecord& test_;
  const DirectoryRecord record_;
  CheckResult check_;
  RunSummary summary_;
  std::vector<std::string> accepted_;  // ids
};

}  // namespace

Judgement JudgeDirectory(const RecordedRun& run) {
  const Json states = ReadJson(run.directory / kStatesFile);
  TestRecord test = *run.test;
  test.interrupted = test.interrupted || states.is_null();
  return DirectoryJudge(test, DirectoryRecordFromJson(states)).Judge();
}

}  // namespace cleave
