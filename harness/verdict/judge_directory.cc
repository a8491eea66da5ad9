// See judge_directory.h.
#include "harness/verdict/judge_directory.h"

#include <algorithm>

#include "harness/base/text.h"
#include "harness/base/words.h"
#include "harness/history/faults/requested_fault.h"
#include "harness/history/verdict_words.h"
#include "harness/record/recorded_assertion.h"
#include "harness/record/run_directory.h"

namespace cleave {
namespace {

std::string NameOfCrashRules(const std::string& selector) {
  return selector == "kill"         ? "kills"
         : selector == "power-loss" ? "the rules of ext4"
                                    : "the strict rules";
}

/// What the check has printed, in one line. A long traceback is cut down to its last line.
std::string AnswerOfCheck(const RecordedCommand& check) {
  constexpr size_t kMostBytes = 300;
  std::string said(WithoutBlanksAround(check.said));
  if (said.size() > kMostBytes) said.erase(0, said.rfind('\n') + 1);
  said = WithReplaced(said, '\n', ' ');
  said.erase(std::ranges::unique(said, [](char a, char b) { return a == ' ' && b == ' '; }).begin(),
             said.end());
  said = Shorten(WithoutBlanksAround(said), kMostBytes);
  if (check.code == 1 && !said.empty()) return "The check said: " + said;
  const int signal = check.stopped ? 0 : check.Signal();
  const char* const name = signal > 0 ? sigabbrev_np(signal) : nullptr;
  return "The check " + (name != nullptr ? "died of SIG" + std::string(name) : check.Ending()) +
         (said.empty() ? "." : ", and said: " + said);
}

Json DetailOfCrash(const CrashFinding& finding) {
  return {{"cause", finding.cause},        {"headline", finding.headline},
          {"crash", finding.crash},        {"answer", AnswerOfCheck(finding.check)},
          {"said", finding.check.said},    {"advice", finding.advice},
          {"where", finding.where},        {"on-ext4", finding.on_ext4},
          {"states", finding.states},      {"saved", finding.saved},
          {"steps", ToJson(finding.steps)}};
}

std::string KeptStateLine(const CrashFinding& finding) {
  return finding.saved.empty() ? "" : "\nThat directory: " + finding.saved + "/data";
}

Anomaly AnomalyOfCrash(const CrashFinding& finding) {
  Anomaly anomaly;
  anomaly.name = finding.name;
  anomaly.explanation = finding.headline + "\n" + finding.crash + "\n" +
                        AnswerOfCheck(finding.check) + "\n" + finding.advice + " " + finding.where +
                        KeptStateLine(finding);
  anomaly.detail = DetailOfCrash(finding);
  anomaly.log_line = finding.cause;
  return anomaly;
}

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
                   {"complete", record_.complete}};
    Decide();
    check_.judged_data = record_.states > 0;
    check_.anomaly_count = check_.anomalies.size();
    summary_.tested = "directory, " + CountOf(record_.calls, "call") + " and " +
                      CountOf(record_.lines, "line") + " of --run, " +
                      CountOf(record_.states, "state") + " in " +
                      Duration(static_cast<int64_t>(record_.milliseconds) * 1'000'000);
    if (record_.states > 0) summary_.load = Coverage();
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

  void Decide() {
    for (const CrashFinding& one : record_.findings)
      check_.anomalies.push_back(AnomalyOfCrash(one));
    if (const std::optional<RecordedCommand>& run = record_.failed_run) {
      const std::string words = run->Subject() + " " + run->Ending() + " without any fault.";
      const char* const name = run->assertion.empty() ? kCommandFailed : kAssertionFailed;
      check_.anomalies.push_back({name, words + "\n" + run->said, {}, kNoKey, nullptr});
      summary_.anomaly = 1;
      summary_.consequence = "No crash was tried.";
      return End(Verdict::kInvalid, words, run->Option() + " failed");
    }
    if (!record_.findings.empty()) {
      uint64_t failed = 0;
      for (const CrashFinding& one : record_.findings) failed += one.states;
      const std::string reason = "the check failed on " + Grouped(failed) + " of " +
                                 CountOf(std::max(failed, record_.states), "state") + ", for " +
                                 CountOf(record_.findings.size(), "cause");
      summary_.anomaly = 1;
      summary_.consequence = "T" + reason.substr(1) + ".";
      if (test_.options.keep_going && !record_.complete)
        summary_.consequence += " The time was over before all crashes had their turn.";
      return End(Verdict::kInvalid, record_.findings[0].headline, reason);
    }
    if (const std::optional<CrashFinding>& state = record_.undecided) {
      check_.data["undecided"] = DetailOfCrash(*state);
      return End(Verdict::kUnknown, state->headline,
                 state->crash + " " + AnswerOfCheck(state->check) +
                     WithReplaced(KeptStateLine(*state), '\n', ' '));
    }
    if (!test_.error.empty() || test_.interrupted) {
      return End(Verdict::kUnknown, "The test did not come to its end.", "it did not finish");
    }
    if (record_.changes == 0) {
      return End(Verdict::kVacuous, "--run wrote nothing into {data}, so no crash could harm it.",
                 "let --run keep its files in {data}");
    }
    if (!record_.tried_each_kind) {
      return End(Verdict::kUnknown, "The time was over before each kind of crash had its turn.",
                 "raise --time-limit, or make --run or --check shorter");
    }
    if (record_.states == 0) {
      return End(Verdict::kVacuous, "No fault took effect.", "--run made no sync that could fail");
    }
    Pass();
  }

  void Pass() {
    const std::string states = CountOf(record_.states, "state");
    const std::string start = record_.has_setup ? "what --setup has left" : "an empty directory";
    std::string headline = record_.complete
                               ? "Your check passed on all " + states + " that Cleave made"
                               : "Your check passed on the " + states + " for which there was time";
    const auto leave_out = [&](CheckEnding ending, std::string subject, std::string cause) {
      check_.unchecked.push_back({ending, std::move(subject), std::move(cause)});
      summary_.unchecked.push_back(check_.unchecked.back().Words());
    };
    if (record_.accepts_start) {
      headline += ", but durability was not checked";
      leave_out(CheckEnding::kDoesNotApply, "durability",
                "the check also accepts " + start + " after all printed lines");
    }
    if (!record_.stopped_run.empty()) {
      leave_out(CheckEnding::kUnfinished, "the rest of --run",
                "Cleave stopped it when " + record_.stopped_run);
    }
    if (!record_.complete) {
      leave_out(CheckEnding::kUnfinished, "some repetitions of each kind of crash",
                "--time-limit was over");
    }
    if (record_.mapped) {
      leave_out(CheckEnding::kDoesNotApply, "mapped pages that reach the disk early",
                "Cleave sees them only when the kernel writes them");
    }
    if (record_.unseen_kills > 0) {
      leave_out(CheckEnding::kDoesNotApply, CountOf(record_.unseen_kills, "kill"),
                "they would have kept mapped pages that Cleave had not seen");
    }
    if (!Tried("power-loss") && !Tried("power-loss-strict")) {
      summary_.untried.emplace_back("power losses (crash-point)");
    } else if (!Tried("power-loss-strict")) {
      summary_.untried.emplace_back("other file systems than ext4 (crash-point:power-loss-strict)");
    }
    if (!FailsSyncs()) summary_.untried.emplace_back("failing syncs (error-point)");
    End(Verdict::kValid, headline + ".", "the check passed on " + states);
  }

  bool Tried(const std::string& selector) const {
    return std::ranges::contains(record_.coverage, selector, &DirectoryRecord::Coverage::selector);
  }

  bool FailsSyncs() const {
    return std::ranges::any_of(test_.options.nemesis, [](const std::string& word) {
      return RequestedFault(word).fault == "error-point";
    });
  }

  std::string Coverage() const {
    const auto share = [](uint64_t done, uint64_t all, const std::string& noun) {
      return (done == all && all > 1 ? "all " : Grouped(done) + " of ") + CountOf(all, noun);
    };
    std::vector<std::string> points;
    std::string before;
    for (const auto& [selector, all, tried] : record_.coverage) {
      const std::string some = share(tried, all, "point");
      points.push_back((std::exchange(before, some) == some ? "" : "at " + some + " ") + "by " +
                       NameOfCrashRules(selector));
    }
    std::vector<std::string> parts;
    if (!points.empty()) parts.push_back("Cleave crashed --run " + JoinWithAnd(points) + ".");
    if (record_.recoveries > 0) {
      parts.push_back("It crashed the check in " + CountOf(record_.recoveries, "kind") +
                      " of recovery.");
    }
    if (FailsSyncs() && record_.syncs > 0) {
      parts.push_back("It failed " + share(record_.failed_syncs, record_.syncs, "sync") + ".");
    }
    return Join(parts, " ");
  }

  Omissions LeftOut() const {
    Omissions omissions;
    if (record_.states > 0 && !record_.coverage.empty()) omissions.struck.insert("crash-point");
    if (record_.failed_syncs > 0) omissions.struck.insert("error-point");
    omissions.seconds = static_cast<double>(record_.milliseconds) / 1e3;
    omissions.cut_short = check_.verdict == Verdict::kInvalid && !record_.complete;
    return omissions;
  }

  const TestRecord& test_;
  const DirectoryRecord record_;
  CheckResult check_;
  RunSummary summary_;
};

}  // namespace

Judgement JudgeDirectory(const RecordedRun& run) {
  const Json states = ReadJson(run.directory / kStatesFile);
  TestRecord test = *run.test;
  test.interrupted = test.interrupted || states.is_null();
  return DirectoryJudge(test, DirectoryRecordFromJson(states)).Judge();
}

}  // namespace cleave
