// See judge_run.h.
#include "harness/verdict/judge_run.h"

#include <algorithm>
#include <fstream>

#include "checkers/promise.h"
#include "checkers/run/creates.h"
#include "checkers/run/final_table.h"
#include "checkers/run/run_checkers.h"
#include "harness/base/format.h"
#include "harness/base/json_at.h"
#include "harness/base/words.h"
#include "harness/history/anomalies.h"
#include "harness/history/convergence.h"
#include "harness/history/run_course.h"
#include "harness/history/verdict_words.h"
#include "harness/record/replica_marks.h"
#include "targets/described/borrowed/borrowed_clients.h"
#include "targets/stack/stack_file.h"
#include "workloads/agreement.h"
#include "workloads/own/api/requests.h"
#include "workloads/own/workload_file.h"
#include "workloads/registry.h"
#include "workloads/types/data_types.h"

namespace cleave {
namespace {

CheckResult PlainResult(Verdict verdict, const std::string& reason) {
  CheckResult result;
  result.verdict = verdict;
  result.reason = reason;
  return result;
}

/// An unknown result, if the checker of the data has an anomaly with this trait.
std::optional<CheckResult> DoubtData(const RunFacts& facts, AnomalyInfo::Trait trait,
                                     const std::string& cause) {
  const auto covers = [trait](const Anomaly& one) { return AnomalyNamed(one.name).Has(trait); };
  const std::vector<CheckResult>& results = facts.earlier.results;
  if (results.empty() || std::ranges::none_of(results.front().anomalies, covers)) return {};
  facts.doubts->push_back({cause, [covers](auto&, const Anomaly& one) { return covers(one); }});
  return PlainResult(Verdict::kUnknown, cause);
}

/// Such a run has not waited for a store that may lag.
bool BrokeOff(const TestRecord& test) { return test.interrupted || !test.error.empty(); }

RulesOfEnd RulesOfEndOf(const RunFacts& facts) {
  const bool fresh = PromisesFreshReads(facts.judges);
  const bool may_lag = !fresh || !facts.run.history.course().faults.empty();
  const int64_t lag = std::max(kLongestLag, may_lag ? facts.test.options.recovery_time : 0);
  return {.form = DataFormOf(facts.run),
          .later = fresh ? LaterWrites::kByTime : LaterWrites::kThatSawIt,
          .converges = OnlyConverges(facts.judges.promise),
          .until_lost = BrokeOff(facts.test) && !fresh ? lag : kLongestLag,
          .until_diverged = lag};
}

}  // namespace

DataForm DataFormOf(const RecordedRun& run) {
  if (run.workload) {
    const WorkloadFile& file = *run.workload;
    if (file.has_client || file.HasRequests()) return DataForm::kNone;
    // Without a data type it has registers, or functions that the decoder rejects.
    return file.data_type.empty() ? DataForm::kKeys : DataTypeNamed(file.data_type).form;
  }
  const WorkloadInfo* const info = run.test ? FindWorkload(run.test->options.workload) : nullptr;
  return info == nullptr ? DataForm::kKeys : DataFormOf(info->make(WorkloadOptions{}));
}

std::optional<CheckResult> CompareWithOnline(const RunFacts& facts) {
  const std::vector<CheckResult>& results = facts.earlier.results;
  if (facts.judges.violation.empty() || WorstOf(results) == Verdict::kInvalid) return {};
  // A violation contradicts a valid verdict: unknown. An undecided history is invalid, because a
  // part of it is.
  const bool valid = results.empty() || results.front().verdict == Verdict::kValid;
  return PlainResult(valid ? Verdict::kUnknown : Verdict::kInvalid,
                     Format("during the run: {}", facts.judges.violation));
}

std::optional<CheckResult> JudgeEnvironment(const RunFacts& facts) {
  if (facts.test.error.empty()) return {};
  return PlainResult(Verdict::kUnknown, facts.test.error);
}

std::optional<CheckResult> JudgeInterruption(const RunFacts& facts) {
  if (!facts.test.interrupted) return {};
  return PlainResult(Verdict::kUnknown, "the run did not go to its end");
}

std::optional<CheckResult> JudgeTornValues(const RunFacts& facts) {
  return FindTornValues(facts.run.history);
}

std::optional<CheckResult> JudgeLostKeys(const RunFacts& facts) {
  const RulesOfEnd rules = RulesOfEndOf(facts);
  if (HasOwnFinalReads(rules.form)) return {};
  const FinalReplicas replicas = FinalReplicasOf(facts.run.history, facts.test.options.nodes);
  const FinalTable table(facts.run.history, replicas, rules);
  const bool invalid = WorstOf(facts.earlier.results) == Verdict::kInvalid;
  std::optional<CheckResult> found;
  // A user's own check says what the store may lose.
  if (!facts.run.workload || !facts.run.workload->HasOwnCheck()) {
    found = table.LostKeys();
    // Other anomalies, such as lost updates, would show up again under this name.
    if (!found && !invalid) found = table.LostLastWrites();
  }
  if (found || rules.converges) return found;
  found = table.Divergence();
  return found && invalid && found->verdict != Verdict::kInvalid ? std::nullopt : found;
}

std::optional<CheckResult> JudgeCutFinal(const RunFacts& facts) {
  const Recovery& recovery = facts.test.recovery;
  const bool failed = !recovery.missing.empty() || !recovery.unreadable.empty();
  if (!facts.run.workload || failed || recovery.keys_read >= recovery.keys) return {};
  const Unchecked gap = {CheckEnding::kUnfinished,
                         Format("the end of {} of {}", Grouped(recovery.keys - recovery.keys_read),
                                CountOf(recovery.keys, "key")),
                         "`final` did not finish within --recovery-time"};
  // A user's check may complain of an operation that never ran, so all its anomalies are in doubt.
  const auto covers = [own = facts.run.workload->HasOwnCheck()](const CheckResult& result,
                                                                const Anomaly&) {
    return own && result.judged_data;
  };
  facts.doubts->push_back({gap.cause, covers});
  CheckResult result = PlainResult(Verdict::kUnknown, Format("not checked: {}", gap.Words()));
  result.unchecked = {gap};
  return result;
}

std::optional<CheckResult> JudgeRequestsBeside(const RunFacts& facts) {
  const std::filesystem::path file = facts.run.directory / kBesideHistory;
  if (!exists(file)) return {};
  // A run may end before its first request, and then the file has no event.
  const bool empty = std::ifstream(file).peek() != '{';
  return JudgeRequests(empty ? History() : ReadHistory(file));
}

std::optional<CheckResult> JudgeRefusedFunctions(const RunFacts& facts) {
  CheckResult result;
  std::vector<std::string> names;
  bool needed = false;
  for (const Json& name :
       ListAt(At(facts.test.target_description, kRefusedByServer), "functions")) {
    if (!name.is_string()) continue;
    // A user's workload may call it all the same.
    if (std::ranges::contains(facts.test.functions, name.get<std::string>())) {
      needed = true;
      continue;
    }
    names.push_back(name);
    result.unchecked.push_back({CheckEnding::kDoesNotApply, name, "the server refuses it"});
  }
  if (needed && !facts.test.error.empty() && facts.run.history.operations().empty()) {
    const std::string& workload = facts.test.options.workload;
    names.push_back(Format("the workload {}", workload));
    result.unchecked.push_back({CheckEnding::kDoesNotApply, workload, "the server refuses it"});
  }
  if (names.empty()) return {};
  result.applies = false;
  result.reason = Format("the server refuses {}", Join(names));
  return result;
}

std::optional<CheckResult> JudgeOrderOfKeys(const RunFacts& facts) {
  const std::string doubt = TextAt(facts.test.target_description, kUnorderedKeys);
  if (doubt.empty()) return {};
  return DoubtData(facts, AnomalyInfo::kByCachedKeys,
                   "values are out of order, but " + doubt +
                       R"(. If its keys never go back, name "monotonic" in "offers")");
}

std::optional<CheckResult> JudgeTimeToConverge(const RunFacts& facts) {
  const bool may_lag = !facts.judges.promise.empty() && !PromisesFreshReads(facts.judges);
  if (!OnlyConverges(facts.judges.promise) && !(may_lag && BrokeOff(facts.test))) return {};
  const History& history = facts.run.history;
  const FaultMoment& phase = history.course().phases.final;
  const int64_t waited =
      phase && !history.times().empty() ? history.times().back().call - phase.time : 0;
  const int64_t limit = facts.test.options.recovery_time;
  if (limit > 0 && waited >= limit) return {};
  return DoubtData(facts, AnomalyInfo::kMayConverge,
                   "the nodes had not converged, but they were not read for all of "
                   "--recovery-time, or that is 0");
}

std::optional<CheckResult> JudgeLag(const RunFacts& facts) {
  const TestOptions& options = facts.test.options;
  const WorkloadInfo* const info = facts.run.workload ? nullptr : FindWorkload(options.workload);
  if (info == nullptr) return {};
  const Workload workload = info->make(WorkloadOptions{});
  const bool lags = options.nodes > 1 && !facts.judges.promise.empty() &&
                    !ForbidsStaleReads(facts.judges.options.consistency_models);
  if (!CanConverge(workload) || (!lags && options.max_lag == 0)) return {};
  return MeasureLag(facts.run.history, workload.interface, options.max_lag,
                    IsStack(facts.test.target_description));
}

std::optional<CheckResult> JudgeUnsentFunctions(const RunFacts& facts) {
  const WorkloadInfo* const workload = FindWorkload(facts.test.options.workload);
  if (workload == nullptr || facts.run.workload) return {};
  const History& history = facts.run.history;
  CheckResult result;
  result.applies = false;
  for (const std::string& name : workload->insists_on) {
    const auto calls = [&](const Operation& op) {
      return name == "create" ? IsCasFromNull(history, op)
                              : history.FunctionName(op.function) == name;
    };
    if (std::ranges::any_of(history.operations(), calls)) continue;
    const bool planned = std::ranges::contains(facts.test.functions, name);
    const std::string cause =
        planned ? "the run was too short"
                : Format("it cannot be checked for {}", facts.test.options.consistency);
    result.unchecked.push_back({CheckEnding::kDoesNotApply, name, cause});
    result.reason = Format("{} sent no {}, because {}", workload->name, name, cause);
  }
  if (result.unchecked.empty()) return {};
  return result;
}

std::string HeadlineOfRefusals(const CheckResult& result) {
  std::vector<std::string> names;
  names.reserve(result.unchecked.size());
  for (const Unchecked& function : result.unchecked) names.push_back(function.subject);
  return Format("not checked: {}", Join(names));
}

std::optional<CheckResult> RequireJudgedData(const RunFacts& facts) {
  const std::vector<CheckResult>& results = facts.earlier.results;
  if (WorstOf(results) != Verdict::kValid) return {};
  if (std::ranges::any_of(results, &CheckResult::judged_data)) return {};
  std::string why = "the audit has compared nothing that the run has written";
  if (facts.test.audit.is_null()) {
    why = facts.test.options.no_audit ? "--no-audit turns the audit off"
                                      : "the target has no dump for the audit";
  }
  return PlainResult(
      Verdict::kVacuous,
      Format("nothing has judged the store's data: no model checks the answers, and {}", why));
}

}  // namespace cleave
