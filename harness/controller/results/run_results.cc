// See run_results.h.
#include "harness/controller/results/run_results.h"

#include <algorithm>
#include <functional>

#include "checkers/run/creates.h"
#include "harness/base/format.h"
#include "harness/base/words.h"
#include "harness/base/write_file.h"
#include "harness/controller/results/untried_roles.h"
#include "harness/history/run_course.h"
#include "harness/history/verdict_words.h"
#include "harness/plan/plan_workload.h"
#include "harness/record/findings/known_bugs.h"
#include "harness/record/request/run_place.h"
#include "harness/verdict/untried.h"
#include "reports/report.h"
#include "reports/run_summary.h"
#include "targets/described_targets.h"
#include "targets/registry.h"
#include "workloads/registry.h"

namespace cleave {
namespace {

/// The option that turns a single node into a cluster; "" if there is none.
std::string OptionForReplicas(const TargetInfo& target) {
  for (const TargetFlag& flag : target.flags) {
    const auto several = std::ranges::find_if(flag.nodes, [](int nodes) { return nodes > 1; });
    if (several == flag.nodes.end()) continue;
    return Format("--{} {}", flag.name, flag.values.at(several - flag.nodes.begin()));
  }
  return target.nodes == 1 ? "" : Format("--nodes {}", target.nodes > 1 ? target.nodes : 3);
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
    if (info.name == options.workload || info.search.weight == 0) continue;
    const Workload workload = MakeWorkload(info, target, WorkloadOptions{});
    if (!Offers(target, workload)) continue;
    const bool transacts = std::ranges::contains(workload.functions, history.FunctionName(kTxn));
    if (lacks_transactions && transacts) {
      untried->push_back(Format("transactions (--workload {})", info.name));
      lacks_transactions = false;
    } else {
      ++others;
    }
  }
  if (others == 0) return;
  untried->push_back(Format("{} (see cleave list workloads)", CountOf(others, "other workload")));
}

}  // namespace

std::vector<std::string> UntriedByRun(const TargetInfo* target, const TestOptions& options,
                                      const History& history) {
  std::vector<std::string> untried;
  if (target != nullptr && options.nodes == 1 && IsLocal(options)) {
    const std::string option = OptionForReplicas(*target);
    if (!option.empty()) untried.push_back(Format("replicas ({})", option));
  }
  if (target != nullptr)
    std::ranges::move(UntriedRoles(*target, options, history), std::back_inserter(untried));
  if (target != nullptr && !target->traits.writes_replace)
    untried.emplace_back(R"(overwrites (the file has "replaces": false))");
  const auto ops = history.operations();
  if (std::ranges::find(ops, kCas, &Operation::function) != ops.end() &&
      std::ranges::none_of(ops, [&](const auto& op) { return IsCasFromNull(history, op); })) {
    untried.emplace_back("create-if-absent");
  }
  if (target != nullptr && options.run.empty())
    AddUntriedWorkloads(*target, options, history, &untried);
  const std::vector<std::string> faults = UntriedFaults(options, history);
  if (!faults.empty())
    untried.push_back(Format("the faults {} (see cleave list faults for more)", Join(faults)));
  return untried;
}

namespace {

RunSummary SummaryOfJudgement(const RecordedRun& run, const Judgement& judgement) {
  RunSummary summary = Summarize({run.directory, run.history, run.test, nullptr, judgement});
  if (judgement.verdict == Verdict::kInvalid)
    summary.known = KnownCausesOf(TargetsFolder(), *run.test, judgement, summary.anomaly);
  if (judgement.verdict != Verdict::kValid) return summary;
  const TestOptions& options = run.test->options;
  const TargetInfo* target = run.target.get();
  if (target == nullptr && !IsTargetFile(options.target)) target = FindTarget(options.target);
  summary.untried = UntriedByRun(target, options, run.history);
  return summary;
}

/// Runs `write` and adds its error to `problems`, so that the next file is written all the same.
void Attempt(const std::function<void()>& write, std::vector<std::string>* problems) {
  try {
    write();
  } catch (const std::exception& error) {
    problems->push_back(error.what());
  }
}

}  // namespace

Judgement JudgeAndSummarize(const RecordedRun& run, const Judges& judges) {
  Judgement judgement = Judge(run, judges);
  // Only a run of Cleave's whose workload has worked has this.
  if (judgement.left_out && !judgement.summary)
    judgement.summary = SummaryOfJudgement(run, judgement);
  return judgement;
}

std::vector<std::string> WriteReports(const RecordedRun& run, const Judgement& judgement) {
  std::vector<std::string> problems;
  const ReportInput input{run.directory, run.history, run.test, run.schedule, judgement};
  Attempt([&] { WriteReport(input, run.directory / "report.html"); }, &problems);
  Attempt([&] { WriteJUnit(input, run.directory / "junit.xml"); }, &problems);
  return problems;
}

std::vector<std::string> WriteResults(const RecordedRun& run, const Judgement& judgement) {
  std::vector<std::string> problems;
  const Json results = ResultsJson(judgement, run.history);
  Attempt([&] { ReplaceFile(run.directory / "results.json", DumpJson(results, 1) + "\n"); },
          &problems);
  for (std::string& problem : WriteReports(run, judgement)) problems.push_back(std::move(problem));
  return problems;
}

}  // namespace cleave
