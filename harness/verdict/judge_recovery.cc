// Judges whether every node served again once all faults had been healed.
#include <algorithm>

#include "checkers/run/loss_claim.h"
#include "harness/base/json_at.h"
#include "harness/base/words.h"
#include "harness/history/run_course.h"
#include "harness/history/verdict_words.h"
#include "harness/record/request/run_place.h"
#include "harness/record/standstill.h"
#include "harness/record/summary_record.h"
#include "harness/verdict/judge_work.h"
#include "harness/verdict/run_checks.h"
#include "harness/verdict/standstills.h"
#include "workloads/own/api/requests_again.h"
#include "workloads/own/workload_file.h"

namespace cleave {
namespace {

constexpr char kHiddenNodes[] = "any nodes behind the addresses of --connect";

std::string RecoveredWords(const Recovery& recovery) {
  std::string text = recovery.silent.empty() && recovery.sees_nodes ? "every node" : "the store";
  text += " served again at the end, after " + Duration(recovery.waited);
  if (!recovery.silent.empty()) text += "; " + Join(recovery.silent) + " answered no final read";
  if (recovery.keys > 0) {
    const std::string share = recovery.keys_read == recovery.keys
                                  ? "all "
                                  : "a sample of all ages, " + Grouped(recovery.keys_read) + " of ";
    text += "; final reads covered " + share + Grouped(recovery.keys) + " keys";
  }
  std::vector<std::string> unchecked;
  unchecked.reserve(recovery.left_out.size() + 1);
  for (const Unchecked& gap : recovery.left_out)
    unchecked.push_back(gap.subject + (gap.cause.empty() ? "" : ", because " + gap.cause));
  if (!recovery.sees_nodes) unchecked.emplace_back(kHiddenNodes);
  return text + (unchecked.empty() ? "" : "; not checked: " + Join(unchecked, ", and "));
}

/// What was due and could not be checked; "" if there is nothing.
std::string UnfinishedOfRecovery(const Recovery& recovery) {
  std::vector<std::string> gaps;
  for (const Unchecked& gap : recovery.left_out) {
    if (gap.ending == CheckEnding::kUnfinished) gaps.push_back(gap.Words());
  }
  return Join(gaps, ", and ");
}

}  // namespace

CheckResult JudgeRecovery(const Recovery& recovery, bool failed, bool had_faults) {
  CheckResult result;
  result.checker = "recovery";
  const std::string time = Duration(recovery.waited);
  const std::string& keys = recovery.unreadable.empty() ? recovery.unwritable : recovery.unreadable;
  if (recovery.missing.empty() && keys.empty()) {
    if (!recovery.untested.empty()) result.verdict = Verdict::kVacuous;
    result.reason = recovery.untested.empty() ? RecoveredWords(recovery) : recovery.untested;
    result.unchecked = recovery.left_out;
    if (const std::string gaps = UnfinishedOfRecovery(recovery); !gaps.empty()) {
      result.verdict = std::max(result.verdict, Verdict::kUnknown);
      result.reason = "not checked: " + gaps;
    }
    if (!recovery.sees_nodes) {
      result.unchecked.push_back(
          {CheckEnding::kDoesNotApply, kHiddenNodes, "a load balancer can hide a dead node"});
    }
    return result;
  }
  std::vector<std::string> nodes, excuses;
  for (const std::string& excuse : recovery.excuses) {  // Several steps may give the same excuse.
    if (std::ranges::count(excuses, excuse) == 0) excuses.push_back(excuse);
  }
  for (const auto& [node, seen] : recovery.missing) nodes.push_back(node);
  if (failed) excuses.emplace_back("the run failed");
  const std::string what = nodes.empty() ? keys : Join(nodes) + " did not serve again";
  result.reason = "did not recover: " + what + " within " + time;
  if (!excuses.empty()) {
    result.verdict = Verdict::kUnknown;
    result.reason += "; the store may not be to blame: " + Join(excuses);
    for (const auto& [node, seen] : recovery.missing) result.reason += "\n" + seen;
    return result;
  }
  result.verdict = Verdict::kInvalid;
  const std::string calm = had_faults ? "every fault was healed" : "there was no fault";
  if (!keys.empty()) {
    Anomaly& anomaly = result.anomalies.emplace_back();
    anomaly.name = "did-not-recover";
    anomaly.explanation = "Although " + calm + ", " + keys + ".";
  }
  result.anomaly_count = result.anomalies.size() + recovery.missing.size();
  for (const auto& [node, seen] : recovery.missing) {
    result.anomalies.push_back(
        {.name = "did-not-recover",
         .explanation = Join(
             {node, " did not serve again within ", time, ", although ", calm, ".\n", seen}, ""),
         .operations = {},
         .detail = {{"node", node}}});
  }
  if (nodes.size() > 1 && keys.empty()) {
    result.anomalies[0].detail["headline"] =
        JoinWithAnd(nodes) + " did not serve again within " + time + ", although " + calm + ".";
  }
  return result;
}

namespace {

std::optional<CheckResult> JudgeRecoveryAtEnd(const RunFacts& facts) {
  Recovery recovery = facts.test.recovery;
  if (recovery.waited < 0 && recovery.untested.empty() && UnfinishedOfRecovery(recovery).empty()) {
    const bool is_off = facts.test.options.recovery_time == 0;
    if (!is_off && facts.test.violation.empty()) return {};
    const Unchecked off = {CheckEnding::kDoesNotApply, "whether the store recovers",
                           is_off ? "--recovery-time is 0" : "the run had failed already"};
    return CheckResult{.checker = "recovery",
                       .reason = "not checked: " + off.Words(),
                       .anomalies = {},
                       .data = {},
                       .unchecked = {off},
                       .applies = false};
  }
  if (facts.run.workload && facts.run.workload->HasRequests()) {
    recovery.unwritable = RefusedAfterFaults(facts.run.history);
    if (!recovery.unwritable.empty()) recovery.waited = facts.test.options.recovery_time;
    if (recovery.untested.empty()) recovery.untested = WhyRequestsProveNothing(facts.run.history);
  }
  // A storm writes more keys than the workload knows of.
  if (recovery.keys > 0) {
    const KeysReadBack keys = CountKeysReadBack(facts.run.history);
    const auto unread = static_cast<int64_t>(keys.read > 0 ? keys.written - keys.read : 0);
    recovery.keys = std::max(recovery.keys, recovery.keys_read + unread);
  }
  BlameStuckChange(facts, &recovery);
  CheckResult result = JudgeRecovery(recovery, !facts.test.error.empty(),
                                     !facts.run.history.course().faults.empty());
  ExplainMissingNodes(facts.run.history, &result);
  return result;
}

void NameFaultThatEndedService(const History& history, Anomaly* anomaly) {
  const std::string node = TextAt(anomaly->detail, "node");
  const bool early = anomaly->detail.contains("event");
  if (node.empty() && !early) return;
  const auto end = early ? static_cast<Position>(CountAt(anomaly->detail, "event")) : kNever;
  const FaultSpan* const fault = FaultThatEndedService(history, node, end);
  // The sentence of a node that cannot start names its fault already.
  if (fault == nullptr || anomaly->detail.contains("failed-starts") ||
      anomaly->detail.contains("point"))
    return;
  anomaly->detail["headline"] =
      TextAt(anomaly->detail, "headline", WhatHappened(anomaly->explanation)) + " Writes" +
      (early ? "" : " on " + node) + " had failed since the " + fault->fault + " at " +
      Duration(fault->asked.time) + ".";
}

}  // namespace

std::optional<CheckResult> JudgeRecoveryOfRun(const RunFacts& facts) {
  std::optional<CheckResult> result = JudgeRecoveryAtEnd(facts);
  const History& history = facts.run.history;
  const bool excused = !facts.test.error.empty() || !facts.test.recovery.excuses.empty();
  const bool failed = result && result->verdict == Verdict::kInvalid;
  // After that mark, the wait at the end was short, so the standstill says more.
  const bool cut_short = !history.course().Marks({kStandstillMark}).empty();
  if (const auto standstill =
          cut_short || (!excused && !failed) ? FindStandstill(facts) : std::nullopt) {
    CheckResult& own = result ? *result : result.emplace();
    own.verdict = Verdict::kInvalid;
    own.applies = true;
    own.reason = "did not recover: no node served within the recovery time";
    own.anomalies.insert(own.anomalies.begin(), *standstill);
    ++own.anomaly_count;
    if (!IsLocal(facts.test.options)) {
      const auto all = [](const CheckResult&, const Anomaly&) { return true; };
      ApplyDoubt({"the network between Cleave and the store may have been down", all}, history,
                 &own);
    }
  }
  if (result && !result->anomalies.empty())
    NameFaultThatEndedService(history, &result->anomalies[0]);
  JudgeWork(facts, &result);
  return result;
}

std::string HeadlineOfRecovery(const CheckResult& result) {
  if (result.anomalies.empty()) return "";
  const Anomaly& first = result.anomalies.front();
  const bool explained = first.detail.contains("failed-starts") || first.detail.contains("point");
  return "did not recover" + (explained ? ": " + WhatHappened(first.explanation) : "");
}

}  // namespace cleave
