// Runs a test: connects cluster, target, workload, nemesis, checkers and report.
#include "harness/controller/run_plan.h"

#include <algorithm>
#include <csignal>
#include <exception>
#include <format>
#include <iostream>
#include <stdexcept>

#include "harness/base/consent.h"
#include "harness/base/environment.h"
#include "harness/base/shared_text.h"
#include "harness/base/version.h"
#include "harness/base/write_file.h"
#include "harness/cluster/local_cluster.h"
#include "harness/cluster/processes/crash_files.h"
#include "harness/cluster/processes/private_namespaces.h"
#include "harness/cluster/processes/relay_signals.h"
#include "harness/cluster/processes/watch_resources.h"
#include "harness/cluster/remote/connected_cluster.h"
#include "harness/controller/directory/private_place.h"
#include "harness/controller/parts/own_speed.h"
#include "harness/controller/parts/parts.h"
#include "harness/controller/phases/write_record.h"
#include "harness/controller/results/run_results.h"
#include "harness/controller/run_on_directory.h"
#include "harness/controller/scene/hold.h"
#include "harness/history/faults/requested_fault.h"
#include "harness/history/resource_samples.h"
#include "harness/plan/controller_faults.h"
#include "harness/plan/mechanisms.h"
#include "harness/plan/plan_actions.h"
#include "harness/plan/plan_clocks.h"
#include "harness/plan/plan_failovers.h"
#include "harness/plan/plan_files.h"
#include "harness/plan/plan_points.h"
#include "harness/plan/running/connect_plan.h"
#include "harness/plan/running/harm_to_store.h"
#include "harness/plan/running/remote_look.h"
#include "harness/plan/running/remote_plan.h"
#include "harness/plan/running/way_back.h"
#include "harness/project/build/build_layers.h"
#include "harness/project/build/kept_files.h"
#include "harness/record/data_folder.h"
#include "harness/record/directory_record.h"
#include "harness/record/log_times.h"
#include "harness/record/logins/secrets.h"
#include "harness/record/request/run_place.h"
#include "harness/run/asio.h"
#include "harness/run/faults/nodes_time.h"
#include "harness/run/nodes/part_of_cluster.h"
#include "harness/run/nodes/published_logs.h"
#include "harness/run/workload_error.h"
#include "harness/verdict/judge_run.h"
#include "nemesis/registry.h"
#include "reports/facts.h"
#include "reports/run_summary.h"
#include "reports/screen/fit_verdict.h"
#include "reports/timeline/violation.h"
#include "targets/common/tuning/tuning.h"
#include "targets/described/audit/audit_scratch.h"
#include "targets/releases/releases.h"
#include "workloads/own/commands/commands_plan.h"
#include "workloads/own/workload_file.h"

namespace cleave {
namespace {

/// Runs the coroutine to its end, then stops `io`, which drops pending work of abandoned clients.
TestOutcome RunToEnd(asio::io_context& io, TestSetup& setup) {
  TestOutcome outcome;
  std::exception_ptr error;
  asio::co_spawn(io, RunTest(setup), [&](std::exception_ptr e, TestOutcome done) {
    error = e;
    outcome = std::move(done);
    io.stop();
  });
  io.run();
  if (error) std::rethrow_exception(error);
  return outcome;
}

std::vector<const FaultInfo*> FaultsWithIngredients(const Plan& plan) {
  std::vector<const FaultInfo*> faults = plan.faults;
  faults.append_range(plan.storm.faults);
  return faults;
}

/// Throws if this machine lacks a mechanism that a fault needs.
void RequireMechanisms(const Plan& plan) {
  if (const std::string why = TestsDirectory(plan.options) ? WhyMachineLacks("FUSE") : "";
      !why.empty()) {
    throw std::runtime_error("the target directory is impossible on this machine: " + why);
  }
  if (!HasFasterTime(plan) && plan.options.time_rate > 1) {  // This order tries the machine now.
    throw std::runtime_error("--time-rate is impossible on this machine: " +
                             WhyMachineLacks(kClocksMechanism));
  }
  for (const FaultInfo* fault : plan.faults) {
    const std::string why = WhyImpossible(*fault), no_disk = WhyMachineLacks(fault->also_needs);
    if (why.empty() && !no_disk.empty()) {
      std::cerr << "cleave: note: crash points only kill, for lack of " << no_disk << "\n";
    }
    if (why.empty()) continue;
    throw std::runtime_error("the fault " + fault->name + " is impossible on this machine: " + why);
  }
}

std::shared_ptr<Cluster> ClusterOfRun(asio::io_context& io, const Plan& plan,
                                      const std::filesystem::path& home,
                                      std::unique_ptr<RemoteCluster> remote) {
  if (remote) return remote;
  if (plan.options.running) return MakeConnectedCluster(plan.options.connect, home);
  LocalClusterOptions nodes = ClusterFor(FaultsWithIngredients(plan), plan.options.nodes, home);
  nodes.clocks = nodes.clocks || HasFasterTime(plan);
  nodes.capture = plan.options.capture;
  nodes.backtraces = plan.options.backtraces;
  nodes.core_files = plan.options.core_files;
  std::shared_ptr<Cluster> cluster =
      MakeClusterOfBuild(io, *plan.build, nodes, FolderOfPoints(plan));
  const std::string note = NoteOnSubstitute(home);
  if (!note.empty() && !plan.brief) std::cerr << "cleave: note: " << note << "\n";
  return cluster;
}

/// What a run needs from before its namespaces or its child process were made.
struct CallerSide {
  Outside outside;
  std::unique_ptr<CommandGuard> guard;  // for the fault `command`
};

/// `connected`: the machines of --cluster, or nullptr.
TestOutcome Execute(asio::io_context& io, const Plan& plan, const CallerSide& caller,
                    RunDirectory& directory, const PublishedLogs& logs,
                    std::unique_ptr<RemoteCluster> connected) {
  RemoteCluster* const remote = connected.get();
  const std::shared_ptr<Cluster> cluster =
      ClusterOfRun(io, plan, logs.home(), std::move(connected));
  const std::unique_ptr<Target> target = MakeTarget(plan);
  ActionBoard actions{plan.target->actions, RolesOfNodes(plan.target->roles, plan.options.nodes)};
  const std::vector<FaultInfo> faults = FaultsAndActions();
  Nemesis nemesis(*cluster, *target, plan.options.seed, directory.path() / "schedule.json", faults,
                  plan.schedule.names);
  nemesis.context().actions = &actions;
  nemesis.context().commands = caller.guard.get();
  nemesis.SetMembers(plan.options.nodes, RolesOfRun(*plan.target, plan.options));
  PartOfCluster store(*cluster, 0, plan.options.nodes);
  nemesis.KeepMajority(plan.way_back.guarded);
  Cues cues(io.get_executor(), plan.schedule, *cluster, *target, nemesis.names());
  cues.Watch(&actions);
  PointBook& points = nemesis.points();
  OpenPointBook(plan, &points);
  cues.Watch(&points);
  nemesis.Follow(&cues, !plan.schedule.faults.empty());
  TestSetup setup{.options = plan.options,
                  .version = CleaveVersion(),
                  .directory = directory,
                  .cluster = store,
                  .target = *target,
                  .workload = plan.workload,
                  .nemesis = &nemesis,
                  .roles = RolesOfNodes(plan.target->roles, plan.options.nodes),
                  .excuse = plan.way_back.excuse,
                  .search_ends = plan.search_ends,
                  .accepts_failures = plan.accepts_failures,
                  .ends_at = plan.ends_at};
  if (plan.target->start_timeout > 0) setup.setup_time = plan.target->start_timeout;
  const LiveRun run = {plan, io, caller.outside, remote, nemesis, actions, cues, setup};
  for (SetUpPart* set_up : kParts) set_up(run);
  if (!plan.options.schedule.empty())
    directory.WriteFile(kRequestedSchedule, ToText(plan.schedule));
  const std::jthread log_times = WatchLogTimes(directory.path(), logs.home() / "nodes");
  // The many runs of a search would together spend a tenth of the processor on their samples.
  const std::chrono::milliseconds between_samples(plan.search_ends ? 1000 : 200);
  const std::jthread resources = WatchResources(directory.path(), between_samples);
  TestOutcome outcome = RunToEnd(io, setup);
  for (const auto& part : setup.parts) {
    const std::string note = part->ClosingNote();
    if (!note.empty() && !plan.brief) std::cerr << "cleave: note: " << note << "\n";
    if (outcome.error_cause == kWorkloadFailed) continue;
    for (const std::string& warning : part->Warnings()) outcome.warnings.push_back(Redact(warning));
  }
  const bool stopped = !outcome.violation.empty() && !plan.options.keep_going;
  if (!cues.Waiting().empty() && !stopped) outcome.warnings.push_back(cues.Waiting());
  if (!setup.excuse.empty() && (!outcome.error.empty() || !nemesis.Active().empty())) {
    outcome.warnings.push_back("the store may be down: " + setup.excuse);
  }
  if (!points.problem().empty()) outcome.warnings.push_back(points.problem());
  return outcome;
}

/// Adds the two phases that follow the history to "pace": see harness/record/run_pace.h.
void RecordLastPhases(const std::filesystem::path& directory, std::chrono::nanoseconds judge,
                      std::chrono::nanoseconds report) {
  using std::chrono_literals::operator""ms;
  try {
    Json results = ReadJson(directory / "results.json");
    if (!results.contains("pace")) return;
    results["pace"]["ms"].update({{"judge", judge / 1ms}, {"report", report / 1ms}});
    ReplaceFile(directory / "results.json", DumpJson(results, 1) + "\n");
  } catch (const std::exception&) {  // the results are whole without them
  }
}

/// Later events can explain a violation better: an element that seemed lost may come back.
void NameViolationLikeVerdict(const Judgement& judgement, RecordedRun* run) {
  TestRecord& test = *run->test;
  const auto has_name = [&](const CheckResult& result) {
    return std::ranges::contains(result.anomalies, test.early.name, &Anomaly::name);
  };
  if (test.violation.empty() || std::ranges::any_of(judgement.results, has_name)) return;
  const auto data = std::ranges::find(judgement.results, true, &CheckResult::judged_data);
  if (data == judgement.results.end() || data->anomalies.empty()) return;
  const std::string& name = data->anomalies.front().name;
  test.violation.replace(0, test.early.name.size(), name);
  test.early.name = name;
  try {
    Json json = ReadJson(run->directory / "test.json");
    json.update({{"violation", test.violation}, {"violation_name", name}});
    ReplaceFile(run->directory / "test.json", DumpJson(json, 2) + "\n");
  } catch (const std::exception& error) {
    std::cerr << "cleave: " << error.what() << "\n";  // The verdict does not depend on the name.
  }
}

void PrintKnownCauses(const Judgement& judgement) {
  if (!judgement.summary) return;
  for (const KnownCause& one : judgement.summary->known) {
    std::cout << "  known bug: the anomaly \"" << one.kind
              << "\" looks like this one: " << one.title << ". " << one.link << "\n";
    if (!one.by_design.empty()) std::cout << "  by design: " << one.by_design << "\n";
  }
}

/// The one command that a terminal suggests; "" if there is none.
std::string NextCommand(const Plan& plan, const Judgement& judgement,
                        const std::filesystem::path& directory) {
  if (judgement.summary && judgement.summary->IsByDesign()) return "";  // It has its own advice.
  if (TestsDirectory(plan.options)) return "";
  if (judgement.verdict == Verdict::kInvalid)
    return CommandLine({CleaveAsCalled(), "shrink", ShortPath(directory)});
  const TestOptions& options = plan.options;
  if (judgement.verdict != Verdict::kValid || !IsLocal(options) || plan.workload.file) return "";
  std::vector<std::string> words = {CleaveAsCalled(), "explore", ShortPath(options.target)};
  std::ranges::move(ChangedOptions(options), std::back_inserter(words));
  return Redact(CommandLine(words));
}

/// A valid run gives its servers' data up. Any other one says where the data is.
void SettleData(const Plan& plan, Verdict verdict, const std::filesystem::path& run) {
  if (verdict == Verdict::kValid && !plan.options.keep_data) {
    RecordEnteredPaths(plan.target->paths, run);
    return RemoveOnlyServerData(run);
  }
  if (verdict == Verdict::kInvalid) KeepDataForGood(run);
  const uint64_t bytes = plan.brief ? 0 : SizeOfServerData(run);
  if (bytes == 0) return;
  std::cout << std::format("  data: {} ({}; `{} clean` frees it)", DataOfRun(run).string(),
                           ByteSize(bytes), CleaveAsCalled())
            << std::endl;
}

/// Judges the recorded run. Prints the verdict before it writes files, so that a full disk does not
/// lose it. A run that failed or was interrupted before its end is never valid. What the store did
/// wrong until then is a violation all the same.
int JudgeAndReport(const std::filesystem::path& directory, const TestOutcome& outcome,
                   const Plan& plan) {
  const bool brief = plan.brief;
  const auto began = std::chrono::steady_clock::now();
  RecordedRun run = ReadRun(directory);
  run.workload = plan.workload.file;
  run.target = plan.target;
  if (!run.test) return kEnvironment;
  NoteOutcome(outcome, &*run.test);  // A full disk may have kept it from test.json.
  const Judgement judgement = JudgeAndSummarize(run, JudgesOf(run));
  const auto judged_at = std::chrono::steady_clock::now();
  NameViolationLikeVerdict(judgement, &run);
  // On a screen, the verdict follows at once and tells of the violation.
  if (!run.test->violation.empty() && !brief && !PrintsToScreen()) {
    std::cerr << "cleave: " << (plan.options.keep_going ? "" : "stopped at ")
              << "a violation: " << run.test->violation
              << (plan.options.keep_going ? "\n" : " (use --keep-going to go on)\n");
  }
  std::error_code ignored;
  const bool of_states = TestsDirectory(plan.options);
  if (judgement.verdict == Verdict::kInvalid && !of_states) {
    KeepFilesOfRun(directory, [&plan](const std::string& name) { return plan.build->Copy(name); });
  } else if (!of_states) {
    std::filesystem::remove_all(DataOfRun(directory) / "saved", ignored);
  }
  // If the store never came up, its error has said everything.
  const std::string mistake = MistakeOfWorkload(judgement);
  if (!brief && outcome.error_cause != kSetupFailed && outcome.error_cause != kWorkloadFailed &&
      mistake.empty()) {
    PrintVerdict(judgement, run.history, "the report");
    if (judgement.verdict == Verdict::kInvalid && !PrintsToScreen()) {
      for (const auto& [purpose, command] : NextCommands(CleaveAsCalled(), directory)) {
        std::cout << "  " << purpose << ": " << command << std::endl;
        if (of_states) break;  // A state can only be replayed.
      }
    }
    const KnownCause* const cause =
        PrintsToScreen() && judgement.summary ? judgement.summary->CauseOfHeadline() : nullptr;
    if (cause != nullptr) PrintWrapped("  " + cause->Words() + " " + cause->link);
    const std::string next = PrintsToScreen() ? NextCommand(plan, judgement, directory) : "";
    if (!next.empty()) std::cout << "  Next: " << next << std::endl;
  }
  const std::string slow = NoteOnSlowCheck(judgement.verdict, judged_at - began,
                                           CheckOptions().timeout, CleaveIsOptimised());
  if (!slow.empty()) std::cerr << "cleave: " << slow << "\n";
  if (!mistake.empty()) {
    std::cerr << "cleave: " << Redact(mistake)
              << "\n  The history is kept. To judge it again: " << CleaveAsCalled()
              << " check --model " << run.workload->path.string() << " " << directory.string()
              << "\n";
  }
  for (const std::string& problem : WriteResults(run, judgement)) {
    std::cerr << "cleave: " << problem << "\n";
  }
  RecordLastPhases(directory, judged_at - began, std::chrono::steady_clock::now() - judged_at);
  SettleData(plan, judgement.verdict, directory);
  const std::filesystem::path report = directory / "report.html";
  if (!brief && std::filesystem::exists(report, ignored)) {
    std::cout << "  report: " << (PrintsToScreen() ? ShortPath(report) : report).string()
              << std::endl;
  }
  if (!brief && !PrintsToScreen()) PrintKnownCauses(judgement);
  const bool judged = outcome.error.empty() || outcome.error_cause == kMachineLost ||
                      judgement.verdict == Verdict::kInvalid;
  return judged && mistake.empty() ? ExitCode(judgement.verdict) : kEnvironment;
}

/// Fits the plan to its machines, and runs it. From Execute on, the plan is constant.
int RunInside(Plan* fitted, const CallerSide& caller, SharedText* path) {
  const Plan& plan = *fitted;
  std::optional<asio::io_context> io(std::in_place, 1);
  std::unique_ptr<RemoteCluster> remote = ConnectCluster(*io, fitted);
  RunDirectory directory(plan.options.store, plan.target->name, plan.options.workload);
  path->Set(directory.path());
  PublishedLogs logs(directory.path(), IsLocal(plan.options), ProjectOf(plan));
  if (remote) {
    remote->MakeNodes(logs.home());
    KeepDataOfStore(*io, *remote, fitted);
  }
  ScheduleFailovers(fitted);
  std::optional<OutliveCaller> to_clean_up;
  if (OnlyConnects(plan.options)) to_clean_up.emplace();
  const TestOutcome outcome = Execute(*io, plan, caller, directory, logs, std::move(remote));
  io.reset();  // ends abandoned clients
  for (const std::string& problem : logs.Publish()) std::cerr << "cleave: " << problem << "\n";
  for (const std::string& warning : outcome.warnings) std::cerr << "cleave: " << warning << "\n";
  to_clean_up.reset();
  if (!outcome.error.empty()) {
    std::cerr << "cleave: " << outcome.error << "\n  recorded so far: " << directory.path().string()
              << "\n";
    const bool described = !plan.target->file.empty() && plan.target->steps.empty();
    const bool of_file =
        outcome.error_cause == kSetupFailed || outcome.error_cause == kEnvironmentFailed;
    if (described && of_file && IsLocal(plan.options)) {
      std::cerr << "  for a dry run of the target file: " << CleaveAsCalled() << " doctor "
                << plan.options.target << "\n";
    }
  }
  if (outcome.interrupted && !plan.brief) {
    std::cerr << "cleave: interrupted; judging what was recorded\n";
  }
  if (!plan.brief && outcome.error_cause != kSetupFailed) {
    const std::string paths =
        RarePathsLine(*plan.target, plan.options.target_flags, directory.path());
    if (!paths.empty()) std::cerr << "cleave: " << paths << "\n";
  }
  return JudgeAndReport(directory.path(), outcome, plan);
}

int RunDirectoryInside(const Plan& plan, const std::filesystem::path& mount_point,
                       SharedText* path) {
  RunDirectory directory(plan.options.store, plan.target->name, plan.options.workload);
  path->Set(directory.path());
  const TestOutcome outcome = RunOnDirectory(plan, mount_point, directory);
  for (const std::string& warning : outcome.warnings) std::cerr << "cleave: " << warning << "\n";
  if (!outcome.error.empty()) std::cerr << "cleave: " << outcome.error << "\n";
  return JudgeAndReport(directory.path(), outcome, plan);
}

std::vector<std::string> ActionsWith(const Plan& plan, const std::vector<std::string>& noticed) {
  std::vector<std::string> actions = ClusterActions(plan);
  for (const std::string& action : plan.way_back.actions) actions.push_back(action);
  for (const std::string& action : ConnectActions(plan)) actions.push_back(action);
  if (actions.empty()) return actions;  // a local run
  for (const std::string& action : ActionsOfCommands(plan.options)) actions.push_back(action);
  for (const std::string& action : ControllerActions(plan.options)) actions.push_back(action);
  for (const std::string& action : AnnounceActions(plan)) actions.push_back(action);
  if (plan.options.on_failure == "hold") {
    actions.push_back("keep the faults in force at a violation, for at most " +
                      std::to_string(kLongestSharedHold.count()) + " minutes");
  }
  actions.insert(actions.end(), noticed.begin(), noticed.end());
  return actions;
}

}  // namespace

std::vector<std::string> ActionsOf(const Plan& plan) {
  Plan looked = plan;
  looked.way_back = FindWayBack(plan);
  return ActionsWith(looked, ForeseenInStore(plan));
}

void RequireMachine(const Plan& plan) {
  if (IsLocal(plan.options)) RequireMechanisms(plan);
  // A release that is missing is named before the run has a directory.
  for (const auto& flags : {plan.options.target_flags, plan.options.upgrade_flags})
    WithReleaseFolder(*plan.target, flags);
}

PlanOutcome RunPlan(const Plan& planned) {
  Plan plan = planned;
  if (plan.options.core_files && !WhyNoCoreFiles().empty())
    plan.options.warnings.push_back(WhyNoCoreFiles());
  const CallerSide caller = {Outside(), GuardFaultCommands(plan.options)};
  // The reader of the output may leave early, as `head` does. Unlike SIG_IGN, a handler is not
  // passed on to the programs that the run starts.
  std::signal(SIGPIPE, [](int) {});
  const bool local = IsLocal(plan.options);
  RemoveDeadAuditScratch();
  RequireMachine(plan);
  const bool has_nodes = !TestsDirectory(plan.options);
  const std::filesystem::path mount_point = has_nodes ? "" : MakeMountPointOfPlaces();
  plan.build = RequireBuild(plan);
  std::ranges::move(plan.build->Warnings(), std::back_inserter(plan.options.warnings));
  LookAtMachines(&plan);
  KeepWayBack(&plan);
  if (!plan.brief) {
    for (const std::string& note : plan.options.warnings)
      std::cerr << "cleave: note: " << note << "\n";
  }
  if (!local) RequireConsent(ActionsWith(plan, LookAtStore(plan)), plan.options.yes);
  SharedText directory, failure;
  const auto run = [&] {
    try {
      return has_nodes ? RunInside(&plan, caller, &directory)
                       : RunDirectoryInside(plan, mount_point, &directory);
    } catch (const std::exception& error) {
      failure.Set(Redact(error.what()));
      std::cerr << "cleave: " << Redact(error.what()) << "\n";
      return kEnvironment;
    }
  };
  // Namespaces would keep ssh and container engines from their work.
  const int code = local ? EnterPrivateNamespaces(run, SharedPathsOf(plan)) : RunInChild(run);
  return {code, RelayedInterrupt() != 0, directory.Get(), failure.Get()};
}

}  // namespace cleave
