// See untried.h.
#include "harness/verdict/untried.h"

#include <algorithm>

#include "checkers/promise.h"
#include "checkers/transactions/consistency_models.h"
#include "harness/base/format.h"
#include "harness/base/json_at.h"
#include "harness/base/read_file.h"
#include "harness/base/words.h"
#include "harness/history/convergence.h"
#include "harness/history/faults/requested_fault.h"
#include "harness/history/faults/storm_steps.h"
#include "harness/history/run_course.h"
#include "harness/history/verdict_words.h"
#include "harness/record/history_clock.h"
#include "harness/record/request/run_place.h"
#include "harness/record/results.h"
#include "harness/record/struck_faults.h"
#include "nemesis/sequences/sequence_guide.h"
#include "nemesis/storm_names.h"
#include "targets/common/tuning/tuning.h"

namespace cleave {
namespace {

std::vector<MissingFault> MissingFaultsOfRun(const RecordedRun& run) {
  const Json test = TryParseJson(ContentOfFile(run.directory / "test.json"));
  return MissingFaultsFromJson(At(test, "missing_faults"));
}

std::set<std::string> RarePathsOfRun(const RecordedRun& run) {
  std::set<std::string> paths;
  if (run.target) {
    for (const std::string& name : EnteredPaths(run.target->paths, run.directory))
      paths.insert(name);
  }
  for (const FaultSpan& fault : run.history.course().faults) {
    if (CountAt(At(fault.removed, "evidence"), "snapshots") > 0) paths.insert("snapshot");
  }
  // A sequence records only the absence of the snapshot for which it has waited.
  const bool waits = run.test && !run.test->options.sequences.empty();
  if (waits && run.history.course().Marks({kNoSnapshotEvent}).empty())
    paths.insert("snapshot-in-sequence");
  return paths;
}

std::map<std::string, std::set<std::string>> ServiceOfNodes(const History& history) {
  std::set<std::pair<FunctionId, size_t>> pairs;
  for (size_t i = 0; i < history.nodes().size(); ++i) {
    const Operation& op = history.operations()[i];
    if (op.outcome == Outcome::kOk) pairs.emplace(op.function, history.nodes()[i]);
  }
  std::map<std::string, std::set<std::string>> served;
  for (const auto& [function, node] : pairs) {
    served[std::string(history.FunctionName(function))].emplace(history.node_names()[node]);
  }
  return served;
}

}  // namespace

std::vector<std::string> UntriedFaults(const TestOptions& options, const History& history) {
  std::vector<std::string> faults = {"partition",  "kill",        "pause", "shutdown",
                                     "power-loss", "disk-errors", "clock"};
  if (options.nodes == 1) std::erase(faults, "partition");
  for (const FaultSpan& fault : history.course().faults) {
    if (NeverStruck(fault) || fault.effective == false) continue;
    if (fault.fault == "command") return {};  // It may do anything.
    std::erase(faults, fault.fault);
    if (fault.fault == kStorm) std::erase(faults, "partition");
    // These bring other faults about, and the history does not list all of them.
    const bool aims = fault.fault == kStorm &&
                      TextAt(fault.injected, "shape", kSnapshotsStorm) == kSnapshotsStorm;
    if (!aims && EvidenceOfPlace(fault).is_null()) continue;
    for (const char* means : {"kill", "pause", "power-loss", "disk-errors"})
      std::erase(faults, means);
  }
  for (const StormStep& step : StormSteps(history)) {
    if (step.kind == StormStep::kHold) std::erase(faults, "hold");
    if (step.kind == StormStep::kKill) std::erase(faults, "kill");
    if (step.kind == StormStep::kPause) std::erase(faults, "pause");
    if (step.kind == StormStep::kPowerLoss) std::erase(faults, "power-loss");
  }
  return faults;
}

Omissions OmissionsOfRun(const RecordedRun& run, const TestRecord& test, Verdict verdict) {
  const TestOptions& options = test.options;
  Omissions omissions = {MissingFaultsOfRun(run), {}, UntriedFaults(options, run.history)};
  for (const FaultSpan& fault : run.history.course().faults) {
    if (NeverStruck(fault) || fault.refused || fault.effective == false) continue;
    omissions.struck.insert(fault.fault);
    omissions.strict = omissions.strict || At(fault.injected, "strict") == true ||
                       TextAt(fault.injected, "how") == "power-loss-strict";
  }
  for (const std::string& word : options.nemesis) {
    const std::string fault = RequestedFault(word).fault;
    if (!omissions.struck.contains(fault)) omissions.idle.insert(fault);
  }
  omissions.served = ServiceOfNodes(run.history);
  omissions.paths = RarePathsOfRun(run);
  if (const ConsistencyModel* model = FindConsistencyModel(options.consistency)) {
    omissions.implied = ImpliedModels({std::string(model->name)});
    if (ForbidsStaleReads({std::string(model->name)}))
      omissions.implied.insert({std::string(kEventual), std::string(kConvergent)});
  }
  const RunPhases& phases = run.history.course().phases;
  if (!phases.main || !phases.heal) return omissions;
  omissions.seconds = static_cast<double>(phases.heal.time - phases.schedule_start()) / 1e9;
  const bool by_time = options.ops == 0 && options.rounds == 0 && options.failovers == 0;
  if (by_time) omissions.planned = static_cast<double>(options.time_limit) / 1e9;
  // Without a time to compare with, only the check during the run shows why the clients stopped.
  const bool early = omissions.planned > 0 ? omissions.seconds < omissions.planned
                                           : EventOfViolation(test) < phases.heal.position;
  omissions.cut_short = verdict == Verdict::kInvalid && !options.keep_going && early;
  return omissions;
}

std::optional<CheckResult> JudgeMissingFaults(const RunFacts& facts) {
  const std::vector<MissingFault> faults = MissingFaultsOfRun(facts.run);
  if (faults.empty()) return std::nullopt;
  CheckResult result;
  const bool required = std::ranges::any_of(faults, &MissingFault::required);
  for (const MissingFault& one : faults) {
    result.unchecked.push_back(
        {one.required ? CheckEnding::kUnfinished : CheckEnding::kDoesNotApply,
         SubjectOfFault(one.fault), one.cause});
  }
  result.reason = Join(WordsOfMissing(faults), " ");
  if (required) result.reason += Format(" {}", kNoPassWithoutFault);
  result.reason.pop_back();
  result.verdict = required ? Verdict::kUnknown : Verdict::kValid;
  result.applies = required;
  return result;
}

void DropGapsOfMissingFaults(const RunFacts&, const CheckResult& own, Judgement* earlier) {
  for (CheckResult& result : earlier->results) {
    std::erase_if(result.unchecked, [&own](const Unchecked& gap) {
      return std::ranges::contains(own.unchecked, gap.subject, &Unchecked::subject);
    });
  }
}

}  // namespace cleave
