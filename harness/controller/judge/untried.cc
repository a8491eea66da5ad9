// See untried.h.
#include "harness/controller/judge/untried.h"

#include <algorithm>

#include "harness/base/json_at.h"
#include "harness/base/read_file.h"
#include "harness/base/words.h"
#include "harness/controller/plan/plan_workload.h"
#include "harness/history/faults/requested_fault.h"
#include "harness/history/faults/storm_steps.h"
#include "harness/history/verdict_words.h"
#include "harness/run/record/results.h"
#include "harness/run/request/run_place.h"
#include "nemesis/storm/storm.h"
#include "reports/facts.h"
#include "workloads/registry.h"

namespace cleave {
namespace {

/// The option that turns a single node into a cluster; "" if there is none.
std::string OptionForReplicas(const TargetInfo& target) {
  for (const TargetFlag& flag : target.flags) {
    const auto several = std::ranges::find_if(flag.nodes, [](int nodes) { return nodes > 1; });
    if (several == flag.nodes.end()) continue;
    return "--" + flag.name + " " + flag.values.at(several - flag.nodes.begin());
  }
  return target.nodes == 1 ? "" : "--nodes " + std::to_string(target.nodes > 1 ? target.nodes : 3);
}

void AddUntriedWorkloads(const TargetInfo& target, const TestOptions& options,
                         const History& history, std::vector<std::string>* untried) {
  // Some other workloads call their transactions just reads and writes.
  const auto on_one_key = [](const Operation& op) {
    return op.function == kRead || op.function == kWrite || op.function == kCas ||
           op.function == kDelete;
  };
  bool lacks_transactions =
      options.workload == target.workload && std::ranges::all_of(history.operations(), on_one_key);
  size_t others = 0;
  for (const WorkloadInfo& info : Workloads()) {
    if (info.name == options.workload) continue;
    const Workload workload = MakeWorkload(info, target, WorkloadOptions{});
    if (!Offers(target, workload)) continue;
    const bool transacts = std::ranges::count(workload.functions, history.FunctionName(kTxn)) > 0;
    if (lacks_transactions && transacts) {
      untried->push_back("transactions (--workload " + info.name + ")");
      lacks_transactions = false;
    } else {
      ++others;
    }
  }
  if (others == 0) return;
  untried->push_back(CountOf(others, "other workload") + " (--workload)");
}

std::vector<std::string> UntriedFaults(const TestOptions& options, const History& history) {
  std::vector<std::string> faults = {"partition",  "kill",        "pause", "shutdown",
                                     "power-loss", "disk-errors", "clock"};
  if (options.nodes == 1) std::erase(faults, "partition");
  for (const FaultSpan& fault : FaultSpans(history)) {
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
    if (step.kind == StormStep::kKill) std::erase(faults, "kill");
    if (step.kind == StormStep::kPause) std::erase(faults, "pause");
    if (step.kind == StormStep::kPowerLoss) std::erase(faults, "power-loss");
  }
  return faults;
}

std::vector<MissingFault> MissingFaultsOfRun(const RecordedRun& run) {
  const Json test = TryParseJson(ContentOfFile(run.directory / "test.json"));
  return MissingFaultsFromJson(At(test, "missing_faults"));
}

/// The beginning and the end of the main phase; nullptr where the history has no such mark.
std::pair<const FaultEvent*, const FaultEvent*> MarksOfMainPhase(const History& history) {
  std::map<std::string, const FaultEvent*> marks;
  for (const FaultEvent& event : history.faults()) {
    if (history.FunctionName(event.function) != "phase" || event.value == kNoValue) continue;
    marks[TextAt(history.values().ToJson(event.value), "phase")] = &event;
  }
  return {marks["main"], marks["heal"]};
}

}  // namespace

std::vector<std::string> UntriedByRun(const TargetInfo* target, const TestOptions& options,
                                      const History& history) {
  std::vector<std::string> untried;
  if (target != nullptr && options.nodes == 1 && IsLocal(options)) {
    const std::string option = OptionForReplicas(*target);
    if (!option.empty()) untried.push_back("replicas (" + option + ")");
  }
  if (target != nullptr && !target->traits.writes_replace)
    untried.emplace_back(R"(overwrites (the file has "replaces": false))");
  if (target != nullptr) AddUntriedWorkloads(*target, options, history, &untried);
  const std::vector<std::string> faults = UntriedFaults(options, history);
  if (!faults.empty()) untried.push_back("the faults " + Join(faults) + ", among others");
  return untried;
}

Omissions OmissionsOfRun(const RecordedRun& run, const TestRecord& test, Verdict verdict) {
  const TestOptions& options = test.options;
  Omissions omissions = {MissingFaultsOfRun(run), {}, UntriedFaults(options, run.history)};
  for (const FaultSpan& fault : FaultSpans(run.history)) {
    if (!NeverStruck(fault) && !fault.refused && fault.effective != false)
      omissions.struck.insert(fault.fault);
  }
  for (const std::string& word : options.nemesis) {
    const std::string fault = RequestedFault(word).fault;
    if (!omissions.struck.contains(fault)) omissions.idle.insert(fault);
  }
  const auto [main, heal] = MarksOfMainPhase(run.history);
  if (main == nullptr || heal == nullptr) return omissions;
  omissions.seconds = static_cast<double>(heal->time - main->time) / 1e9;
  const bool by_time = options.ops == 0 && options.rounds == 0 && options.failovers == 0;
  if (by_time) omissions.planned = static_cast<double>(options.time_limit) / 1e9;
  // Without a time to compare with, only the check during the run shows why the clients stopped.
  const bool early = omissions.planned > 0 ? omissions.seconds < omissions.planned
                                           : EventOfViolation(test) < heal->position;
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
  if (required) result.reason += " With CLEAVE_NO_SKIP=1, that is no pass.";
  result.reason.pop_back();
  result.verdict = required ? Verdict::kUnknown : Verdict::kValid;
  result.applies = required;
  return result;
}

void DropGapsOfMissingFaults(const RunFacts&, const CheckResult& own, Judgement* earlier) {
  for (CheckResult& result : earlier->results) {
    std::erase_if(result.unchecked, [&own](const Unchecked& gap) {
      return std::ranges::count(own.unchecked, gap.subject, &Unchecked::subject) > 0;
    });
  }
}

}  // namespace cleave
