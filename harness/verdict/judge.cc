// Judges histories and run directories.
#include "harness/verdict/judge.h"

#include <algorithm>
#include <fstream>
#include <iostream>
#include <system_error>

#include "checkers/health/health.h"
#include "checkers/nothing_checked.h"
#include "checkers/promise.h"
#include "checkers/run/run_checkers.h"
#include "checkers/transactions/consistency_models.h"
#include "harness/base/duration.h"
#include "harness/base/json_at.h"
#include "harness/base/suggest.h"
#include "harness/history/checks.h"
#include "harness/history/columns/spill.h"
#include "harness/history/verdict_words.h"
#include "harness/history/work_marks.h"
#include "harness/record/data_folder.h"
#include "harness/record/hidden_parts.h"
#include "harness/record/history_file.h"
#include "harness/record/results.h"
#include "harness/record/run_directory.h"
#include "harness/record/run_pace.h"
#include "harness/run/workload_error.h"
#include "harness/verdict/command_story.h"
#include "harness/verdict/excused_exits.h"
#include "harness/verdict/guess/doubt_guess.h"
#include "harness/verdict/guess/guess_model.h"
#include "harness/verdict/guess/read_independent.h"
#include "harness/verdict/job_story.h"
#include "harness/verdict/judge_directory.h"
#include "harness/verdict/keys_on_disks.h"
#include "harness/verdict/needs.h"
#include "harness/verdict/new_log_lines.h"
#include "harness/verdict/run_checks.h"
#include "harness/verdict/s3_checks.h"
#include "harness/verdict/s3_requests.h"
#include "harness/verdict/transaction_reach.h"
#include "harness/verdict/untried.h"
#include "harness/verdict/write_story.h"
#include "nemesis/package.h"
#include "nemesis/registry.h"
#include "nemesis/sequences/role_turns.h"
#include "targets/s3/s3_run.h"
#include "workloads/own/commands/command_record.h"
#include "workloads/own/own_check.h"
#include "workloads/own/own_plan.h"
#include "workloads/registry.h"

namespace cleave {
namespace {

Json CountsOf(const History& history) {
  uint64_t counts[3] = {};
  for (const Operation& op : history.operations()) ++counts[static_cast<size_t>(op.outcome)];
  return {{"ok", counts[0]}, {"fail", counts[1]}, {"info", counts[2]}};
}

/// A later anomaly may be smaller, but only a consequence of the one that stopped the run.
void PutTheStoppingAnomalyFirst(const History& history, Position stop, CheckResult* result) {
  const auto in_time = [&](uint32_t i) {
    const Operation& op = history.operations()[i];
    return (op.outcome == Outcome::kInfo ? op.call : op.ret) <= stop;
  };
  const auto first = std::ranges::find_if(result->anomalies, [&](const Anomaly& anomaly) {
    return !anomaly.operations.empty() && std::ranges::all_of(anomaly.operations, in_time);
  });
  if (first != result->anomalies.end()) std::rotate(result->anomalies.begin(), first, first + 1);
}

/// One list, in which each entry names its check.
Json UncheckedOfAll(const Json& checkers) {
  Json all = Json::array();
  for (const Json& checker : checkers) {
    for (const Json& one : ListAt(checker, "unchecked")) {
      all.push_back({{"check", checker["checker"]}});
      all.back().update(one);
    }
  }
  return all;
}

/// The history in a run directory of Jepsen's, which may be packed; "" if there is none.
std::string JepsenHistory(const std::filesystem::path& directory) {
  std::error_code error;
  for (const char* name : {"history.edn", "history.edn.gz", "history.edn.zst"}) {
    if (std::filesystem::exists(directory / name, error)) return directory / name;
  }
  return "";
}

/// `first`: it judges the data.
CheckResult ResultOfJudge(const std::string& name, bool first, const History& history,
                          const Judges& judges) {
  const bool own = judges.own && judges.own->HasOwnCheck();
  const CheckInfo info = CheckNamed(name);
  const bool commands = judges.own && judges.own->HasCommands();
  if (judges.own && !first && info.Has(CheckInfo::kVacuity)) {
    return commands ? JudgeVacuousCommands(history, judges.options)
                    : JudgeVacuous(history, judges.options, own);
  }
  const CheckerInfo* checker = FindChecker(name);
  if (checker == nullptr && !(own && first)) {
    throw UsageError(UnknownWord("checker", name, CheckerNames()));
  }
  CheckResult result = own && first ? RunOwnCheck(*judges.own, history, judges.options)
                                    : RunChecker(*checker, history, judges.options);
  // A user's function may be one that must always be refused. `vacuous` knows the difference.
  if (own && !first && info.Has(CheckInfo::kFigures)) result.verdict = Verdict::kValid;
  if (commands && info.Has(CheckInfo::kFigures)) FitFiguresToExchanges(history, &result);
  const bool only_counts = info.Has(CheckInfo::kCountsOnly);
  result.judged_data = first && !only_counts && !(own && judges.own->HasRequests());
  if (first && !commands && !result.data.contains(kWorkloadMistake))
    DoubtIfNothingWasChecked(history, &result);
  return result;
}

/// It comes from the durations of the operations, which for a user's commands are no latencies.
void DropWarningOfSlowness(Json* health) {
  if (!health->contains("warnings")) return;
  std::erase_if((*health)["warnings"].get_ref<Json::array_t&>(),
                [](const Json& warning) { return TextAt(warning, "name") == "slow"; });
}

bool IsRunOnBucket(const RecordedRun& run) {
  return run.test && !run.workload && SpeaksS3(run.test->target_description);
}

Judgement JudgeHistoryOfRun(const RecordedRun& run, const Judges& judges) {
  Judgement judgement = Judge(run.history, judges);
  if (!MistakeOfWorkload(judgement).empty()) return judgement;
  const bool guessed =
      !run.workload && (!run.test || FindWorkload(run.test->options.workload) == nullptr);
  if (guessed && judgement.results.size() == 1) {
    DoubtIfWronglyGuessed(run.history, judges.options, &judgement.results[0]);
  }
  if (run.test && run.test->options.keep_going && !judgement.results.empty()) {
    AddEarlierAnomalies(run.history, judges, &judgement.results[0]);
  }
  if (!judges.violation.empty() && !judgement.results.empty() && run.test) {
    PutTheStoppingAnomalyFirst(run.history, EventOfViolation(*run.test), &judgement.results[0]);
  }
  if (IsRunOnBucket(run) && !judgement.results.empty())
    AddS3Checks(run.history, run.test->options, judges.options, &judgement.results);
  return judgement;
}

/// A check lists only its first anomalies, and a doubt can excuse only those that it has seen. So
/// if doubts have covered a list that was cut, the checks make ever longer lists, until one anomaly
/// is beyond doubt or there are no more.
Judgement JudgeBeyondDoubts(const RecordedRun& run, const Judges& judges,
                            const KeysOnDisks& disks) {
  constexpr size_t kGrowth = 16;
  std::optional<Judgement> first;
  size_t listed_before = 0;
  for (Judges wider = judges;; wider.options.max_anomalies *= kGrowth) {
    Judgement judgement = JudgeHistoryOfRun(run, wider);
    if (!MistakeOfWorkload(judgement).empty()) return judgement;
    AddChecksOfRun(run, wider, &judgement, &disks);
    size_t listed = 0, found = 0;
    for (CheckResult& result : judgement.results) {
      listed += result.anomalies.size();
      found += result.anomaly_count;
      if (first && result.anomalies.size() > judges.options.max_anomalies) {
        result.anomalies.resize(judges.options.max_anomalies);
      }
    }
    if (judgement.verdict == Verdict::kInvalid) return judgement;
    if (!first) first = std::move(judgement);
    if (listed >= found || listed <= std::exchange(listed_before, listed)) return std::move(*first);
  }
}

}  // namespace

bool PromisesFreshReads(const Judges& judges) {
  return !judges.promise.empty() && ForbidsStaleReads(judges.options.consistency_models);
}

HistoryFormat RequireFormat(const std::string& name) {
  if (const auto format = FindHistoryFormat(name)) return *format;
  std::vector<std::string> names;
  for (const HistoryFormatInfo& info : HistoryFormats()) names.push_back(info.name);
  throw UsageError(UnknownWord("format", name, names));
}

Judges JudgesOf(std::vector<std::string> checkers, const std::vector<std::string>& levels,
                CheckOptions options) {
  if (levels.empty() || checkers.empty()) return {std::move(checkers), std::move(options), ""};
  PromisedCheck promised = FollowPromise(checkers.front(), levels);
  if (promised.checker.empty()) {
    throw UsageError(checkers.front() + " cannot judge " + Join(levels) + "; it judges " +
                     (levels.size() > 1 ? "one of " : "") +
                     ListNames(PromisesOf(checkers.front())));
  }
  checkers.front() = std::move(promised.checker);
  options.consistency_models = std::move(promised.levels);
  options.promised = true;
  const std::string promise = Join(options.consistency_models);
  return {std::move(checkers), std::move(options), promise};
}

Judges JudgesOf(const std::shared_ptr<const WorkloadFile>& file, std::vector<std::string> others,
                const std::vector<std::string>& levels, CheckOptions options) {
  if (file->HasOwnCheck() && !levels.empty()) {
    throw UsageError(file->name() + " has its own check, so --consistency would have no effect");
  }
  if (!file->initial.empty() && options.initial == "null") options.initial = file->initial;
  if (file->permits > 0 && options.permits == 1) options.permits = file->permits;
  others.insert(others.begin(), CheckersOfOwnWorkload(*file).front());
  Judges judges = JudgesOf(std::move(others), levels, std::move(options));
  judges.own = file;
  return judges;
}

std::string MistakeOfWorkload(const Judgement& judgement) {
  const bool failed =
      !judgement.results.empty() && judgement.results[0].data.contains(kWorkloadMistake);
  return failed ? judgement.results[0].reason : "";
}

/// A check lists every weakest level that it has refuted, also those that the store never promised.
static void NoteLevelsBeyondPromise(Judgement* judgement) {
  if (FindConsistencyModel(judgement->promise) == nullptr) return;
  const NameSet included = ImpliedModels({judgement->promise});
  for (CheckResult& result : judgement->results) {
    if (result.verdict != Verdict::kInvalid) continue;
    const Json refuted = ListAt(result.data, "not");
    for (const Json& level : refuted) {
      if (level.is_string() && !included.contains(level.get<std::string>()))
        result.data["beyond-promise"].push_back(level);
    }
  }
}

Judgement Judge(const History& history, const Judges& judges) {
  Judgement judgement;
  judgement.promise = judges.promise;
  for (const std::string& name : judges.checkers) {
    const bool first = judgement.results.empty();
    judgement.results.push_back(ResultOfJudge(name, first, history, judges));
    if (!MistakeOfWorkload(judgement).empty()) break;
  }
  if (!judges.promise.empty()) {
    judgement.proven = ProvenBy(judges.checkers.front(), judges.options.consistency_models,
                                judgement.results.front().data.contains(kConsumedByGroup));
  }
  judgement.verdict = WorstOf(judgement.results);
  NoteLevelsBeyondPromise(&judgement);
  return judgement;
}

Json ResultsJson(const Judgement& judgement, const History& history) {
  Json checkers = Json::array();
  for (const CheckResult& result : judgement.results) checkers.push_back(ToJson(result, history));
  Json warnings = Json::array();
  for (const std::string& warning : history.warnings()) warnings.push_back(warning);
  Json json = {{"verdict", VerdictName(judgement.verdict)},
               {"counts", CountsOf(history)},
               {"warnings", std::move(warnings)},
               {"checkers", std::move(checkers)}};
  if (!judgement.promise.empty()) json["promise"] = judgement.promise;
  if (!judgement.proven.empty()) json["checked"] = judgement.proven;
  Json unchecked = UncheckedOfAll(json["checkers"]);
  json["unchecked"] = std::move(unchecked);
  if (!judgement.health.is_null()) json["health"] = judgement.health;
  if (judgement.effort) json["effort"] = ToJson(*judgement.effort);
  if (judgement.left_out) json["left_out"] = ToJson(*judgement.left_out);
  if (judgement.summary) json["summary"] = ToJson(*judgement.summary);
  if (Json events = SequenceEventsOf(history); !events.empty()) json["sequences"] = events;
  if (Json pace = PaceOfRun(history, judgement); !pace.is_null()) json["pace"] = std::move(pace);
  return json;
}

bool IsRun(const std::filesystem::path& directory) {
  std::error_code error;  // reading the directory reports it
  return std::filesystem::exists(HistoryFile(directory), error) || error;
}

bool IsJepsenRun(const std::filesystem::path& directory) {
  return !IsRun(directory) && !JepsenHistory(directory).empty();
}

RecordedRun ReadRun(const std::filesystem::path& directory) {
  if (!IsRun(directory)) {
    throw UsageError(directory.string() + " is not a run directory: it has no history.jsonl");
  }
  KeepDataOfRun(directory);
  RecallHiddenParts(directory);
  std::optional<TestRecord> test = TestRecordFromJson(ReadJson(directory / "test.json"));
  const WorkloadInfo* workload = test ? FindWorkload(test->options.workload) : nullptr;
  std::optional<SpillScope> spill;
  if (workload != nullptr && workload->spills) spill.emplace(directory);
  return {directory, ReadHistory(HistoryFile(directory)), std::move(test),
          ReadJson(directory / "schedule.json"), StoredWorkloadFile(directory)};
}

History ReadAnyHistory(const std::string& path, ReadOptions options) {
  if (path != "-" && !MayBeFolder(options.format) && IsRun(path)) return ReadRun(path).history;
  const std::string file = path != "-" && IsJepsenRun(path) ? JepsenHistory(path) : path;
  std::optional<History> split = ReadIfIndependent(file, options);
  if (!split) {
    History history = ReadHistory(file, options);
    if (options.independent || !LooksIndependent(history)) return history;
  }
  if (!std::filesystem::is_regular_file(file)) {  // a pipe cannot be read twice
    throw UsageError(path + ": every value is [key value], as jepsen.independent writes it: add " +
                     "--independent");
  }
  std::cerr << "cleave: note: " << path
            << ": every value is [key value], so each key is judged alone, as with --independent\n";
  options.independent = true;
  return split ? std::move(*split) : ReadHistory(file, options);
}

std::vector<std::string> CheckersOf(const RecordedRun& run) {
  if (IsRunOnDirectory(run)) return {kStatesCheck};
  if (run.workload) return CheckersOfOwnWorkload(*run.workload);
  const WorkloadInfo* workload = run.test ? FindWorkload(run.test->options.workload) : nullptr;
  if (workload != nullptr) return workload->make(WorkloadOptions{}).checkers;
  const std::string model = GuessModel(run.history);
  if (model.empty()) return {};
  return {model};
}

Judges JudgesOf(const RecordedRun& run, CheckOptions options, std::vector<std::string> levels) {
  std::vector<std::string> checkers = CheckersOf(run);
  std::string violation;
  if (run.test) {
    options.requested_faults =
        FaultsToProve(FaultsByName(run.test->options), run.test->options.nemesis.size());
    // The user has asked for sequences, and not for cuts between roles that exchange no packets.
    for (const RunMark& mark : run.history.course().Marks({kLinksEvent})) {
      if (mark.value.contains("silent") && !run.test->options.sequences.empty())
        std::erase(options.requested_faults, "partition");
    }
    options.package_faults = ExpandPackages(run.test->options.packages, run.test->options.nodes);
    const std::string lease = TextAt(run.test->target_description, "lease");
    if (options.lease == 0 && !lease.empty()) options.lease = ParseDuration(lease);
    const std::string& promised = run.test->options.consistency;
    if (levels.empty() && !promised.empty()) levels = {promised};
    // A violation of the promise says nothing about another question.
    if (Join(levels) == promised && options.anomalies.empty()) violation = run.test->violation;
    // A run that stopped at a violation has tested something, and had no time for all its faults.
    const bool stopped = !run.history.course().Marks({kWorkStoppedMark}).empty();
    if ((stopped || !violation.empty()) && !run.test->options.keep_going)
      std::erase_if(checkers, IsVacuityCheck);
    // A shrunk list of requests is short on purpose.
    const TestOptions& given = run.test->options;
    if (!given.requests.empty() && given.nemesis.empty()) std::erase_if(checkers, IsVacuityCheck);
  }
  Judges judges =
      run.workload ? JudgesOf(run.workload, {checkers.begin() + 1, checkers.end()}, levels, options)
                   : JudgesOf(checkers, levels, options);
  judges.violation = violation;
  return judges;
}

Judgement Judge(const RecordedRun& run, const Judges& judges) {
  if (IsRunOnDirectory(run)) return JudgeDirectory(run);
  // A store that never came up gets no verdict: checkers would only find that nothing happened.
  const bool began = !run.test || run.test->error_cause != kSetupFailed;
  if (run.test && run.test->error_cause == kWorkloadFailed) {
    // Nor does a store whose operations came from code with a mistake.
    const CheckResult mistake = {"workload", Verdict::kUnknown, run.test->error, {}, 0, {}};
    return {Verdict::kUnknown, {mistake}, ""};
  }
  const KeysOnDisks disks(run);
  Judgement judgement;
  if (began) {
    judgement = JudgeBeyondDoubts(run, judges, disks);
  } else {
    AddChecksOfRun(run, judges, &judgement, &disks);
  }
  if (!MistakeOfWorkload(judgement).empty()) return judgement;
  if (run.test) {
    judgement.effort = EffortOfRun(run.history, run.test->options.nodes);
    AddNeeds(run, judges, &judgement.results);
    QuoteNewLogLines(run, &judgement.results);
    AddStoriesOfWrites(run.history, disks, &judgement.results);
    AddStoriesOfJobs(run.history, &judgement.results);
    AddStoryOfCommand(run.history, PrintedLinesOfRun(run.directory), &judgement.results);
    AddReachOfTransactions(run.history, &judgement.results);
    if (IsRunOnBucket(run)) TellInS3Requests(run.history, run.test->options, &judgement.results);
    std::ifstream samples(run.directory / kResourcesFile);
    judgement.health = HealthOfRun(run.history, samples, run.test->options.value_size);
    if (HasExchanges(run.history)) DropWarningOfSlowness(&judgement.health);
    WarnOfExcusedExits(run.history, &judgement.health);
    judgement.left_out = OmissionsOfRun(run, *run.test, judgement.verdict);
  }
  return judgement;
}

CheckResult JudgePrefix(const RecordedRun& run, Judges judges) {
  if (std::optional<CheckResult> torn = FindTornValues(run.history)) return std::move(*torn);
  judges.checkers.resize(1);
  judges.options.prefix = true;
  Judgement judgement = Judge(run.history, judges);
  const std::string checker = judgement.results.front().checker;
  // Their doubts may excuse the anomalies, and then the run must go on looking for others.
  if (judgement.verdict == Verdict::kInvalid) AddChecksOfRun(run, judges, &judgement);
  return std::move(*std::ranges::find(judgement.results, checker, &CheckResult::checker));
}

}  // namespace cleave
