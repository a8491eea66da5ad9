// See run_checks.h.
#include "harness/verdict/run_checks.h"

#include <algorithm>
#include <utility>

#include "harness/base/format.h"
#include "harness/history/checks.h"
#include "harness/record/severity.h"
#include "harness/verdict/judge_assertions.h"
#include "harness/verdict/judge_failovers.h"
#include "harness/verdict/judge_groups.h"
#include "harness/verdict/judge_repair.h"
#include "harness/verdict/judge_responses.h"
#include "harness/verdict/judge_run.h"
#include "harness/verdict/judge_steps.h"
#include "harness/verdict/judge_storm.h"
#include "harness/verdict/judge_time.h"
#include "harness/verdict/keys_on_disks.h"
#include "harness/verdict/last_write.h"
#include "harness/verdict/other_keys.h"
#include "harness/verdict/position_check.h"
#include "harness/verdict/rule_check.h"
#include "harness/verdict/term_check.h"
#include "harness/verdict/unacknowledged_writes.h"
#include "harness/verdict/untried.h"

namespace cleave {
namespace {

std::optional<CheckResult> NoteInseparableServers(const RunFacts& facts) {
  const Json& file = facts.test.target_description;
  if (!file.contains("inseparable_ports") || file["inseparable_ports"].empty()) return std::nullopt;
  CheckResult result;
  result.data["warning"] = Format(
      "one node has the ports {}. If these are several servers, no partition has cut them apart, "
      "and this verdict says nothing about their replication",
      DumpJson(file["inseparable_ports"]));
  return result;
}

std::optional<CheckResult> SummarizeDurability(const RunFacts& facts) {
  return facts.disks != nullptr ? facts.disks->Durability() : std::nullopt;
}

struct RunCheck {
  const char* name;  // of its result
  /// Gives no result if it has nothing to say about this run.
  std::optional<CheckResult> (*judge)(const RunFacts& facts);
  /// See HeadlineOf. May be null.
  std::string (*headline)(const CheckResult& result) = nullptr;
  /// Adds what its result has shown to the earlier ones. May be null.
  void (*amend)(const RunFacts& facts, const CheckResult& own, Judgement* earlier) = nullptr;
  bool needs_record = true;  // it reads test.json
};

constexpr bool IsDeclaredCheck(const RunCheck& one) { return !CheckNamed(one.name).name.empty(); }

std::string NameOfFirstAnomaly(const CheckResult& result) {
  return result.anomalies.empty() ? "" : result.anomalies.front().name;
}

std::string KindOfFirstAnomaly(const CheckResult& result) {
  const bool has_kind = !result.anomalies.empty() && !result.anomalies.front().kind.empty();
  return has_kind ? result.anomalies.front().kind : NameOfFirstAnomaly(result);
}

constexpr RunCheck kRunChecks[] = {
    {"online", CompareWithOnline},
    {"automatic-keys", JudgeOrderOfKeys},
    {"convergence", JudgeTimeToConverge},
    {"final-operations", JudgeCutFinal},
    {"recovery", JudgeRecoveryOfRun, HeadlineOfRecovery},
    {"environment", JudgeEnvironment},
    {"interrupted", JudgeInterruption},
    {"whole-values", JudgeTornValues},
    {"read-back", JudgeLostKeys},
    {"revived-writes", JudgeRevivedWrites, NameOfFirstAnomaly},
    {"crashes", [](const RunFacts& facts) { return JudgeCrashes(facts.run.history); },
     NameOfFirstAnomaly},
    {"assertions", JudgeAssertions, NameOfFirstAnomaly},
    {"stops", SummarizeStops},
    {"members", JudgeMembers, NameOfFirstAnomaly},
    {"groups", JudgeGroups},
    {"majorities", JudgeMajorities, NameOfFirstAnomaly},
    {"terms", JudgeTerms, NameOfFirstAnomaly},
    {"replicas", JudgePositions, KindOfFirstAnomaly},
    {"rules", JudgeRules, HeadlineOfRules},
    {"points", [](const RunFacts& facts) { return SummarizePoints(facts.run.history); }},
    {"durability", SummarizeDurability},
    {"log-stalls", SummarizeLogStalls},
    {"audit", JudgeAudit, NameOfFirstAnomaly},
    {"repair", JudgeRepair},
    {"damaged-nodes", JudgeDamagedNodes, HeadlineOfRefusals},
    {"failovers", JudgeFailovers, NameOfFirstAnomaly, AcceptBoundedLosses},
    {"lag", JudgeLag, NameOfFirstAnomaly},
    {"schedule", JudgeSchedule},
    {.name = "schedule-steps", .judge = JudgeSteps, .amend = WithdrawProofOfFaults},
    {"sequences", JudgeSequences, HeadlineOfRefusals},
    {"snapshots", NoteMissingSnapshots},
    {"requests", JudgeRequestsBeside},
    {"functions", JudgeRefusedFunctions, HeadlineOfRefusals},
    {"workload", JudgeUnsentFunctions, HeadlineOfRefusals},
    {.name = "responses", .judge = JudgeResponses, .amend = QuoteResponses},
    {.name = "missing-faults", .judge = JudgeMissingFaults, .amend = DropGapsOfMissingFaults},
    {"leader-faults", JudgeAim, HeadlineOfAim},
    {"data", RequireJudgedData},
    {"unread-nodes", ListUnreadNodes},
    {"servers", NoteInseparableServers},
    {"private-files", JudgePrivateFiles},
    {"changed-files", JudgeChangedBuild},
    {.name = "time", .judge = JudgeFasterTime, .needs_record = false},
    {.name = "fault-model", .judge = JudgeUnmodelled, .needs_record = false},
};
static_assert(std::ranges::all_of(kRunChecks, IsDeclaredCheck),
              "a check needs a row in harness/history/checks.h");

/// The one place where results become the verdict of a run.
Verdict VerdictOfRun(const TestRecord& test, const std::vector<CheckResult>& results) {
  const Verdict worst = WorstOf(results);
  // Then the run is no fair test, whether or not faults and operations are missing.
  const bool unfair =
      test.error_cause == kMachineLost || std::ranges::any_of(results, [](const CheckResult& one) {
        return CheckNamed(one.checker).Has(CheckInfo::kUnfair) && one.verdict == Verdict::kUnknown;
      });
  return unfair && worst == Verdict::kVacuous ? Verdict::kUnknown : worst;
}

}  // namespace

void AddChecksOfRun(const RecordedRun& run, const Judges& judges, Judgement* judgement,
                    const KeysOnDisks* disks) {
  const TestRecord test = run.test.value_or(TestRecord());
  std::vector<Doubt> doubts;
  const RunFacts facts = {run, test, judges, *judgement, disks, &doubts};
  std::vector<CheckResult>& results = judgement->results;
  for (CheckResult& result : results) {
    for (Anomaly& anomaly : result.anomalies) {
      ExplainByOtherKey(run.history, &anomaly);
      QuoteErrorOfFailedWrite(run.history, &anomaly);
      CiteLastWrite(run.history, &anomaly);
    }
  }
  for (const RunCheck& check : kRunChecks) {
    if (check.needs_record && !run.test) continue;
    std::optional<CheckResult> result = check.judge(facts);
    if (!result) continue;
    if (result->checker.empty()) result->checker = check.name;
    if (check.amend != nullptr) check.amend(facts, *result, judgement);
    for (const Doubt& doubt : std::exchange(doubts, {})) {
      for (CheckResult& earlier : results) ApplyDoubt(doubt, run.history, &earlier);
    }
    const bool leads = CheckNamed(check.name).Has(CheckInfo::kLeads);
    results.insert(leads ? results.begin() : results.end(), std::move(*result));
  }
  for (CheckResult& result : results) {
    std::ranges::stable_sort(result.anomalies, {},
                             [](const Anomaly& anomaly) { return SeverityOf(anomaly.name); });
  }
  judgement->verdict = VerdictOfRun(facts.test, results);
}

Verdict WorstOf(const std::vector<CheckResult>& results) {
  Verdict worst = Verdict::kValid;
  for (const CheckResult& result : results) worst = std::max(worst, result.verdict);
  return worst;
}

std::string HeadlineOf(const CheckResult& result) {
  for (const RunCheck& check : kRunChecks) {
    if (result.checker == check.name && check.headline != nullptr) return check.headline(result);
  }
  return "";
}

}  // namespace cleave
