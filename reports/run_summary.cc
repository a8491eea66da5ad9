// See run_summary.h.
#include "reports/run_summary.h"

#include <algorithm>
#include <map>

#include "harness/base/format.h"
#include "harness/base/text.h"
#include "harness/base/words.h"
#include "harness/history/checks.h"
#include "harness/history/convergence.h"
#include "harness/history/run_course.h"
#include "harness/history/verdict_words.h"
#include "harness/record/run_effort.h"
#include "reports/facts.h"
#include "reports/timeline/violation.h"

namespace cleave {
namespace {

std::string AsSentence(const std::string& text) {
  return Format("{}{}.", Uppercase(text.substr(0, 1)),
                text.substr(std::min<size_t>(1, text.size())));
}

bool IsMigration(const Judgement& results) { return results.Find("migration") != nullptr; }

std::string WhatWasTested(const ReportInput& input, const Judgement& results) {
  const TestRecord& test = *input.test;
  const TestOptions& options = test.options;
  // A migration's version names both stores, and would fill a line.
  const bool with_version = !test.target_version.empty() && !IsMigration(results);
  std::vector<std::string> parts = {test.target +
                                    (with_version ? " " + Shorten(test.target_version, 40) : "")};
  if (const auto words = ChangedOptions(options); !words.empty())
    parts[0] += " " + Shorten(CommandLine(words), 100);
  parts.push_back(Format("workload {}", options.workload));
  if (!IsMigration(results)) parts.push_back(CountOf(options.nodes, "node"));
  const Clock clock(input.history);
  if (clock.has_times() && !input.history.operations().empty()) {
    // The servers' start and the final reads are no part of the load.
    const auto ops = input.history.operations();
    const auto end = std::ranges::lower_bound(ops, FinalPhase(input.history), {}, &Operation::call);
    const int64_t time = end == ops.begin() ? 0 : clock.Call(end - ops.begin() - 1) - clock.Call(0);
    const int64_t seconds = (time + 500'000'000) / 1'000'000'000;
    parts.push_back(seconds == 0 ? "under 1 s" : Grouped(seconds) + " s");
  }
  parts.push_back(Format("seed {}", options.seed));
  return Join(parts);
}

std::string LoadOfRun(const ReportInput& input) {
  constexpr size_t kMostKindsNamed = 6;
  std::map<std::string, size_t> counts;
  for (const FaultSpan& fault : input.history.course().faults) {
    if (!NeverStruck(fault) && fault.effective != false) ++counts[fault.fault];
  }
  std::vector<std::pair<std::string, size_t>> kinds(counts.begin(), counts.end());
  std::ranges::stable_sort(kinds, std::greater(), [](const auto& kind) { return kind.second; });
  std::vector<std::string> parts;
  size_t others = 0;
  for (const auto& [fault, count] : kinds) {
    if (parts.size() < kMostKindsNamed) {
      parts.push_back(CountOfFault(count, fault));
    } else {
      others += count;
    }
  }
  if (others > 0) parts.push_back(CountOf(others, "other fault"));
  const CheckResult* const judge = input.results.JudgeOfData();
  const auto operations = input.history.operations();  // The final reads meet no fault.
  const size_t before_end =
      std::ranges::lower_bound(operations, FinalPhase(input.history), {}, &Operation::call) -
      operations.begin();
  const std::string work = judge != nullptr && judge->data.contains("exchanges")
                               ? Format("About {} with the store",
                                        CountOf(CountAt(judge->data, "exchanges"), "exchange"))
                               : CountOf(before_end, "operation");
  const std::string load =
      Format("{} met {}.", work, parts.empty() ? "no fault" : JoinWithAnd(parts));
  const RunEffort effort = input.results.effort.value_or(RunEffort());
  if (effort.leader_changes == 0) return load;
  const char* const verb = effort.guessed_changes > 0 ? " Cleave counted " : " Cleave saw ";
  return load + verb + effort.WordsOfLeaderChanges() + ".";
}

/// "linearizable", "eventually consistent"; "" for a level whose name is a noun.
std::string AdjectiveOfLevel(const std::string& level) {
  if (level == kEventual) return "eventually consistent";
  return level == kConvergent || level.ends_with("able") ? level : "";
}

std::string NounOfLevel(const std::string& level) {
  const bool adjective = level == "sequential" || level == "causal" || level == "prefix";
  return level + (adjective ? " consistency" : "");
}

std::string HeadlineOfPass(const ReportInput& input, const Judgement& results) {
  const CheckResult* const judge = results.JudgeOfData();
  if (!input.test || judge == nullptr) return "No check found an anomaly.";
  if (judge->data.contains("headline")) return TextAt(judge->data, "headline");
  if (judge->data.contains("compared-rows")) {
    return Format("All {} arrived at the destination.",
                  CountOf(CountAt(judge->data, "compared-rows"), "compared row"));
  }
  const std::string& store = input.test->target;
  if (!results.proven.empty()) return Format("The run checked only that {}.", results.proven);
  if (results.promise.empty() || judge->ending() == CheckEnding::kDoesNotApply)
    return Format("No check found an anomaly in {}.", store);
  const std::string adjective = AdjectiveOfLevel(results.promise);
  return Format("{}{}.", store,
                adjective.empty() ? Format(" kept {}", NounOfLevel(results.promise))
                                  : Format(" stayed {}", adjective));
}

std::string HeadlineOfVerdict(const ReportInput& input, const Judgement& results) {
  if (!results.judged) return "This run has not been judged.";
  if (results.verdict == Verdict::kValid) return HeadlineOfPass(input, results);
  if (results.verdict == Verdict::kInvalid) return "A check has failed.";
  if (results.verdict == Verdict::kUnknown) return "The checkers could not decide.";
  return "This run proves nothing and must not count as a pass.";
}

/// The weakest level that the check has refuted, if that says more than the promise; else "".
std::string WeakerBrokenLevel(const Json& data, const std::string& promise) {
  std::vector<std::string> levels;
  // A store is not to blame for a level that its promise does not include.
  const Json& beyond = ListAt(data, "beyond-promise");
  for (const Json& level : ListAt(data, "not")) {
    if (level.is_string() && std::count(beyond.begin(), beyond.end(), level) == 0)
      levels.push_back(level);
  }
  if (std::ranges::contains(levels, promise)) return "";
  // Adya's repeatable read is serializability without predicates. Databases mean less by that name.
  if (std::ranges::contains(levels, "repeatable-read"))
    return promise == "serializable" ? "" : "serializable";
  return levels.empty() ? "" : levels.front();
}

std::string BrokenLevel(const CheckResult& judge, const std::string& promise) {
  const std::string weaker = WeakerBrokenLevel(judge.data, promise);
  const std::string level = weaker.empty() ? promise : weaker, even = weaker.empty() ? "" : "even ";
  const std::string adjective = AdjectiveOfLevel(level);
  const std::string broken = adjective.empty() ? Format("violates {}{}", even, NounOfLevel(level))
                                               : Format("is not {}{}", even, adjective);
  std::string text = Format("The history {}", broken);
  const uint64_t keys = CountAt(judge.data, "keys"), invalid = CountAt(judge.data, "invalid-keys");
  const bool per_key = CheckNamed(judge.checker).Has(CheckInfo::kPerKey);
  if (per_key && keys > 1 && invalid > 0)
    text += Format(" in {} of {} keys", Grouped(invalid), Grouped(keys));
  const Json& holds = ListAt(judge.data, "holds");
  if (per_key && holds.size() == 1 && holds[0].is_string())
    text += Format(", but it keeps {}", NounOfLevel(holds[0]));
  return text + ".";
}

/// Only one check judges the consistency model.
std::string ConsequenceOf(const ReportInput& input, const Judgement& results,
                          const CheckResult& check) {
  const std::string store = input.test ? input.test->target : "The store";
  const CheckInfo info = CheckNamed(check.checker);
  if (check.data.contains("consequence")) return TextAt(check.data, "consequence");
  if (!info.consequence.empty()) return Format("{} {}.", store, info.consequence);
  if (info.Has(CheckInfo::kComparesRows)) return "The migration damaged the data.";
  const std::string broken = TextAt(check.data, "broken");
  if (!broken.empty()) return Format("{} broke its promise of {}.", store, broken);
  std::string promise = results.promise;
  if (promise.empty() && info.Has(CheckInfo::kPerKey)) promise = check.checker;
  if (&check != results.JudgeOfData() || promise.empty())
    return Format("The check {} failed.", check.checker);
  return BrokenLevel(check, promise);
}

/// "270 of 340 written keys were lost, for example after a partition." It speaks of the whole store
/// and of all keys only if the final reads have covered them.
std::string HeadlineOfLoss(uint64_t count, const Json& detail, bool diverged) {
  const uint64_t keys = CountAt(detail, "written-keys"), read = CountAt(detail, "read-keys");
  std::string text = keys == 0   ? CountOf(count, "acknowledged write")
                     : read == 0 ? Format("{} of {}", Grouped(count), CountOf(keys, "written key"))
                                 : Format("{} of {} in a sample of the {} written ones",
                                          Grouped(count), CountOf(read, "key"), Grouped(keys));
  std::vector<std::string> nodes;
  for (const Json& node : ListAt(detail, "nodes")) {
    if (node.is_string()) nodes.push_back(node);
  }
  text += count == 1 ? " was " : " were ";
  text += nodes.empty() ? "lost" : Format("missing on {}", JoinWithAnd(nodes));
  if (diverged) return Format("The replicas have diverged: {}.", text);
  const std::string when = TextAt(At(detail, "story"), "when");
  return Format("{}{}.", text, when.empty() ? "" : (count == 1 ? " " : ", for example ") + when);
}

void SummarizeViolation(const ReportInput& input, const Judgement& results,
                        const FirstViolation& first, RunSummary* summary) {
  const CheckResult& check = *results.Find(first.checker);
  const CheckInfo info = CheckNamed(check.checker);
  const Json& detail = first.anomaly.detail;
  const std::string happened = Shorten(WhatHappened(first.anomaly.explanation), 400);
  summary->anomaly = first.number + 1;
  summary->consequence = ConsequenceOf(input, results, check);
  summary->headline = TextAt(At(detail, "story"), "brief", TextAt(detail, "headline", happened));
  // The reason of an older release is all that tells whether it has counted keys or writes.
  if (info.Has(CheckInfo::kReadsBack) && detail.contains("written-keys")) {
    const bool diverged = AnomalyNamed(first.anomaly.name).Has(AnomalyInfo::kDivergence);
    summary->headline = HeadlineOfLoss(check.anomaly_count, detail, diverged);
    if (diverged) summary->consequence = "A node that lacks acknowledged writes has served reads.";
    summary->example = happened;
  } else if (info.Has(CheckInfo::kComparesRows) && !check.reason.empty()) {
    summary->headline = AsSentence(Shorten(check.reason, 400));
    summary->example = happened;
  }
}

}  // namespace

RunSummary Summarize(const ReportInput& input) {
  const Judgement& results = input.results;
  RunSummary summary;
  summary.headline = HeadlineOfVerdict(input, results);
  if (results.verdict == Verdict::kInvalid) {
    if (const auto first = FirstViolationOf(input))
      SummarizeViolation(input, results, *first, &summary);
  }
  for (const CheckResult& check : results.results) {
    for (const Unchecked& gap : GapsOf(check)) {
      // A migration has checked its clients' writes. Only the recovery adds none of its own.
      const bool of_recovery = CheckNamed(check.checker).Has(CheckInfo::kRecovery);
      if (IsMigration(results) && of_recovery && gap.subject == "writes") continue;
      summary.unchecked.push_back(gap.Words());
    }
  }
  if (!input.test) return summary;
  summary.tested = WhatWasTested(input, results);
  summary.load = LoadOfRun(input);
  const std::string real = TextAt(input.test->target_description, "test_double_of");
  if (!real.empty()) summary.caveat = Format("A test double stood in for {}.", Shorten(real, 100));
  return summary;
}

RunSummary SummaryOfRun(const ReportInput& input) {
  return input.results.summary ? *input.results.summary : Summarize(input);
}

std::vector<std::string> ChangedOptions(const TestOptions& options) {
  std::vector<std::string> words;
  for (const auto& [name, value] : options.target_flags) {
    if (!std::ranges::contains(options.command, "--" + name)) {
      words.insert(words.end(), {"--set", Format("{}={}", name, value)});
      continue;
    }
    words.push_back("--" + name);
    if (value != "true") words.push_back(value);
  }
  if (!options.bug.empty()) words.insert(words.end(), {"--bug", options.bug});
  if (std::ranges::contains(options.command, "--consistency"))
    words.insert(words.end(), {"--consistency", options.consistency});
  return words;
}

}  // namespace cleave
