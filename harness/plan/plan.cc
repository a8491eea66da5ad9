// Checks the options of a test, and refuses impossible ones before anything starts.
#include "harness/plan/plan.h"

#include <algorithm>
#include <cmath>
#include <set>

#include "harness/base/piped.h"
#include "harness/base/suggest.h"
#include "harness/history/faults/requested_fault.h"
#include "harness/plan/controller_faults.h"
#include "harness/plan/known_models.h"
#include "harness/plan/plan_actions.h"
#include "harness/plan/plan_audit.h"
#include "harness/plan/plan_clocks.h"
#include "harness/plan/plan_directory.h"
#include "harness/plan/plan_failovers.h"
#include "harness/plan/plan_points.h"
#include "harness/plan/plan_scene.h"
#include "harness/plan/plan_stack.h"
#include "harness/plan/plan_storm.h"
#include "harness/plan/play_sequences.h"
#include "harness/plan/repeat_command.h"
#include "harness/plan/running/connect_plan.h"
#include "harness/plan/running/remote_plan.h"
#include "harness/record/logins/secrets.h"
#include "harness/record/request/run_place.h"
#include "harness/run/clients/large_values.h"
#include "harness/run/faults/membership_action.h"
#include "harness/run/nodes/two_configurations.h"
#include "nemesis/actions/action.h"
#include "nemesis/package.h"
#include "nemesis/points/point_fault.h"
#include "nemesis/registry.h"
#include "nemesis/sequences/sequences.h"
#include "targets/described/description.h"
#include "targets/described_targets.h"
#include "targets/registry.h"
#include "targets/releases/releases.h"
#include "workloads/own/commands/commands_plan.h"
#include "workloads/own/workload_file.h"

namespace cleave {
namespace {

template <class Rows, class NameOf>
std::vector<std::string> Names(const Rows& rows, NameOf name) {
  std::vector<std::string> names;
  for (const auto& row : rows) names.push_back(name(row));
  return names;
}

const auto kName = [](const auto& row) { return row.name; };

void RequireBug(const TargetInfo& target, const std::string& bug) {
  if (bug.empty()) return;
  const auto names = Names(target.bugs, kName);
  if (names.empty())
    throw UsageError("target " + target.name + " is a real store: it has no --bug");
  if (std::find(names.begin(), names.end(), bug) == names.end()) {
    throw UsageError(UnknownWord("bug of target " + target.name, bug, names));
  }
}

void RequireStep(const TargetInfo& target, const std::string& step) {
  if (step.empty()) return;
  if (target.steps.empty())
    throw UsageError("target " + target.name + " has no steps for --during");
  if (std::count(target.steps.begin(), target.steps.end(), step) == 0)
    throw UsageError(UnknownWord("step of " + target.name, step, target.steps));
}

void RequireFlags(const TargetInfo& target, const std::map<std::string, std::string>& flags,
                  const std::map<std::string, std::string>& of_workload = {}) {
  const auto names = Names(target.flags, kName);
  for (const auto& [flag, value] : flags) {
    if (of_workload.contains(flag)) continue;
    const auto named = std::find(names.begin(), names.end(), flag);
    if (named == names.end()) {
      if (flag == "release") ReleaseFolder(target, value);  // says what the target lacks
      std::vector<std::string> settings, others;
      for (const auto& name : names) (IsSetting(target, name) ? settings : others).push_back(name);
      for (const auto& [name, usual] : of_workload) settings.push_back(name);
      if (!target.file.empty() || !of_workload.empty() || !Nearest(flag, settings).empty()) {
        const std::string owners = target.name + (of_workload.empty() ? "" : " or its workload");
        throw UsageError(UnknownWord("setting of " + owners, flag, settings));
      }
      throw UsageError("target " + target.name + " has no --" + flag +
                       "; its flags: " + (others.empty() ? "none" : "--" + Join(others, ", --")) +
                       (settings.empty() ? "" : "; for --set: " + Join(settings)));
    }
    if (!target.flags[named - names.begin()].any.empty()) continue;
    const auto& values = target.flags[named - names.begin()].values;
    if (values.empty() || std::find(values.begin(), values.end(), value) != values.end()) continue;
    const std::string kind = target.file.empty() ? "--" : "setting ";
    throw UsageError(UnknownWord("value of " + kind + flag, value, values));
  }
}

void RequireRelease(const TargetInfo& target, const std::map<std::string, std::string>& flags,
                    const TestOptions& options) {
  const std::string version = ReleaseIn(target, flags);
  if (version.empty()) return;
  ReleaseFolder(target, version);
  if (flags.contains("bin")) throw UsageError("--release and --bin both name programs: give one");
  if (!OnMachines(options)) return;
  throw UsageError(
      "--release is for nodes on this machine: with --cluster, run `cleave install` "
      "on the nodes, and give the folder that it prints as --bin");
}

void RequireNodes(const TargetInfo& target, const TestOptions& options) {
  const bool any =
      (options.running && target.roles.empty()) || (options.nodes == 1 && target.single_node);
  const int only = any ? 0 : OnlyNodes(target, options.target_flags);
  const int fewest = FewestNodes(target.roles);
  if (only != 0 && only != options.nodes) {
    throw UsageError("target " + target.name + " runs on --nodes " + std::to_string(only) +
                     ", not on " + std::to_string(options.nodes));
  }
  if (options.nodes < fewest) {
    throw UsageError("target " + target.name + " needs --nodes " + std::to_string(fewest) +
                     " or more: a node for each role (" + Join(Names(target.roles, kName)) + ")");
  }
}

bool RequestsFault(const TestOptions& options, const std::string& fault) {
  return std::any_of(options.nemesis.begin(), options.nemesis.end(),
                     [&](const std::string& word) { return RequestedFault(word).fault == fault; });
}

/// How a replaced node becomes a member again differs from store to store.
void RequireReplacements(const TargetInfo& target, const TestOptions& options) {
  if (target.replaces_nodes || !RequestsFault(options, "replace")) return;
  std::vector<std::string> able;
  for (const TargetInfo& other : Targets()) {
    if (other.replaces_nodes) able.push_back(other.name);
  }
  throw UsageError("the fault replace is possible with " + Join(able) + ", and not with " +
                   target.name);
}

/// Checks with which options nodes start again.
void RequireUpgrade(const TargetInfo& target, const TestOptions& options) {
  const bool upgrades = RequestsFault(options, "upgrade");
  if (!upgrades && options.upgrade_flags.empty()) return;
  if (!upgrades) throw UsageError("--upgrade needs --nemesis upgrade");
  const auto option = [&target](const std::string& name) {
    return (IsSetting(target, name) ? "--set " : "--") + name;
  };
  std::vector<std::string> able;
  for (const TargetFlag& flag : target.flags) {
    if (flag.may_differ) able.push_back(option(flag.name));
  }
  if (able.empty()) {
    throw UsageError("the fault upgrade is impossible with " + target.name +
                     ": all of its nodes always run with the same options");
  }
  if (options.upgrade_flags.empty()) {
    throw UsageError(
        "the fault upgrade needs --upgrade \"OPTIONS\", the options with which nodes start "
        "again: " +
        Join(able));
  }
  for (const auto& [flag, value] : options.upgrade_flags) {
    if (std::count(able.begin(), able.end(), option(flag)) > 0) continue;
    throw UsageError("--upgrade cannot change " + option(flag) + " of single nodes, only " +
                     Join(able));
  }
}

void RequireKeysForSequences(const Plan& plan) {
  if (std::ranges::count(plan.options.sequences, kMinoritySequence) == 0) return;
  if (plan.workload.write_once) return;
  throw UsageError(std::string(kMinoritySequence) + " sends its own requests, so it needs " +
                   "--workload register, and a store that promises more than eventual consistency");
}

void RequireRanges(const TestOptions& options) {
  const auto require = [](bool right, const std::string& words) {
    if (!right) throw UsageError(words);
  };
  require(options.nodes >= 1 && options.nodes <= 50, "--nodes must be 1 to 50");
  require(options.concurrency >= 1 && options.concurrency <= 10'000,
          "--concurrency must be 1 to 10000");
  require(options.rate >= 0 && std::isfinite(options.rate),
          "--rate must be 0 (no limit) or more operations a second");
  require(options.ops >= 0 && options.key_count >= 0 && options.ops_per_key >= 0,
          "--ops, --key-count and --ops-per-key must not be negative");
  require(options.ballast >= 0 && options.burst >= 0, "--ballast and --burst must not be negative");
  require(options.burst == 0 || options.rate > 0, "--burst needs a --rate between the bursts");
  require(options.max_txn_length >= 1 && options.max_txn_length <= 64,
          "--max-txn-length must be 1 to 64");
  require(options.key_skew >= 0 && options.key_skew <= 4, "--key-skew must be 0 to 4");
  require(options.value_size == 0 ||
              (options.value_size >= kSmallestValueSize && options.value_size <= kLargestValueSize),
          "--value-size must be 32 to 12582912 bytes");
  require(options.time_limit > 0 || options.ops > 0,
          "give --time-limit or --ops: the run must end");
}

std::shared_ptr<const TargetInfo> WithActionsDeclared(std::shared_ptr<const TargetInfo> target) {
  DeclareAction(kMembership);  // If the target lacks it, RequireActions says what to add.
  for (const StoreAction& action : target->actions) DeclareAction(action.name);
  return target;
}

/// Looks in the current directory, then among those that come with the target.
std::filesystem::path FindSchedule(const std::filesystem::path& schedule,
                                   const TargetInfo& target) {
  // Resolve links now: store/latest will point to the new run once that has begun.
  if (std::filesystem::exists(schedule)) return std::filesystem::canonical(schedule);
  const std::string missing = "there is no schedule " + schedule.string();
  const std::filesystem::path folder =
      target.file.empty() ? target.schedules : target.file.parent_path();
  if (folder.empty()) throw UsageError(missing);
  if (std::filesystem::exists(folder / schedule)) return folder / schedule;
  throw UsageError(missing + " here or in " + folder.string());
}

/// Reads the schedule and requests its faults in `options`, so that the vacuity guard demands
/// evidence of each.
Schedule TakeFaultsFromSchedule(const TargetInfo& target, TestOptions* options) {
  Schedule schedule;
  if (options->schedule.empty()) return schedule;
  try {
    if (!IsPiped(options->schedule)) options->schedule = FindSchedule(options->schedule, target);
    schedule = ReadSchedule(options->schedule);
  } catch (const std::exception& error) {
    throw UsageError(error.what());
  }
  if (schedule.nodes > options->nodes) {
    throw UsageError(options->schedule.string() + " was recorded with " +
                     std::to_string(schedule.nodes) + " nodes: give --nodes " +
                     std::to_string(schedule.nodes));
  }
  const std::vector<NodeRole> roles = RolesOfRun(target, *options);
  PutNodesForRoles(roles, &schedule);
  ValidateSchedule(schedule, std::max(options->nodes, static_cast<int>(roles.size())),
                   options->schedule.string());
  std::set<std::string> faults;
  for (const ScheduledFault& fault : schedule.faults) {
    if (fault.after && fault.after->needs_snapshot && !target.knows_snapshots) {
      throw UsageError(options->schedule.string() + " waits until a node needs a snapshot, but " +
                       target.name + " does not say which nodes do");
    }
    const auto operation = FaultOperation::Parse(fault.f);
    if (!operation || !operation->starts) continue;
    // FaultsToProve excuses the word of such a selector, but never the fault's plain name.
    const FaultInfo& row = *ResolveFault(*operation, fault.value);
    faults.insert(MayMiss(row, fault.value) || row.Has(kForcesElections) ? row.Word() : row.name);
  }
  options->nemesis.assign(faults.begin(), faults.end());
  return schedule;
}

}  // namespace

std::shared_ptr<const TargetInfo> RequireTarget(const std::string& name) {
  if (IsTargetFile(name)) {
    return WithActionsDeclared(std::make_shared<const TargetInfo>(DescribedTarget(name)));
  }
  const TargetInfo* target = name == kDirectoryTarget ? &DirectoryTarget() : FindTarget(name);
  if (target == nullptr) {
    std::vector<std::string> names = Names(Targets(), kName);
    names.emplace_back(kDirectoryTarget);
    throw UsageError(UnknownWord("target", name, names) + ", or a file that ends in .json");
  }
  if (!target->problem.empty()) throw UsageError(target->problem);
  return WithActionsDeclared({std::shared_ptr<const TargetInfo>(), target});  // not owned
}

std::shared_ptr<const TargetInfo> RequireTarget(const TestOptions& options,
                                                std::shared_ptr<const TargetInfo> named) {
  if (!named) named = RequireTarget(options.target);
  const bool has_flags = named->with_flags && !options.target_flags.empty();
  if (!has_flags && options.avoid.empty()) return named;
  const auto target =
      std::make_shared<TargetInfo>(has_flags ? named->with_flags(options.target_flags) : *named);
  target->avoid.append_range(options.avoid);
  return WithActionsDeclared(target);
}

void ResolveFaults(Plan* plan) {
  FaultRows& faults = plan->faults = ResolveFaults(plan->options.nemesis);
  FaultRows selected;
  for (const ScheduledFault& step : plan->schedule.faults) {
    const auto operation = FaultOperation::Parse(step.f);
    if (!operation || !operation->starts) continue;
    // The options name only the fault, and its selectors may need more or less than that.
    std::erase(faults, FindFault(operation->fault));
    selected.push_back(ResolveFault(*operation, step.value));
  }
  if (WaitsForACall(plan->schedule)) selected.push_back(FindFault(kStallPoint));
  for (const FaultInfo* row : selected) {
    if (!std::ranges::contains(faults, row)) faults.push_back(row);
  }
}

Plan MakePlan(const TestOptions& options_given, std::shared_ptr<const TargetInfo> named) {
  if (TestsDirectory(options_given)) return PlanDirectory(options_given);
  TestOptions options = options_given;
  if (options.schedule == "-") options.schedule = "/dev/stdin";
  RequireRanges(options);
  Plan plan;
  plan.target = RequireTarget(options, std::move(named));
  plan.schedule = TakeFaultsFromSchedule(*plan.target, &options);
  TakeClusterFile(&options);
  // An absolute path, so that the recorded command works in every directory.
  if (IsTargetFile(options.target) && !IsPiped(options.target)) {
    options.target = weakly_canonical(std::filesystem::absolute(options.target));
  }
  MakePathsAbsolute(*plan.target, &options.target_flags);
  MakePathsAbsolute(*plan.target, &options.upgrade_flags);
  if (!options.requests.empty()) options.requests = std::filesystem::absolute(options.requests);
  if (std::filesystem::exists(options.beside) && IsWorkloadPath(options.beside))
    options.beside = std::filesystem::absolute(options.beside);
  PlanSequences(*plan.target, &options);
  FitOptionsToCommands(*plan.target, &options);
  const WorkloadSource source =
      FindWorkloadSource(plan.target, options.workload, options.target_flags);
  // The defaults too, so that a later change of a default does not change the recorded command.
  for (const auto& [name, value] : source.settings) {
    if (!IsSecretName(name)) options.target_flags[name] = value;
  }
  options.workload = source.word;
  options.command = ToCommand(options, *plan.target);
  options.workload = source.name;
  TakeCommands(*plan.target, &options);
  plan.options = options;
  source.require(options);
  plan.workload = source.make(options);
  plan.promise_named = !options.consistency.empty();
  plan.options.consistency = RequireFit(*plan.target, options, plan.workload);
  // This run does not rely on that promise, so the file still works for it.
  if (const std::string why = WhyUnknownPromise(*plan.target); !why.empty()) {
    plan.options.warnings.push_back(why);
  }
  RequireBug(*plan.target, options.bug);
  RequireFlags(*plan.target, options.target_flags, source.settings);
  RequireFlags(*plan.target, options.upgrade_flags);
  RequireRelease(*plan.target, options.target_flags, options);
  RequireRelease(*plan.target, options.upgrade_flags, options);
  for (const StackRole& role : plan.target->stack) {
    if (!role.store) continue;
    RequireBug(*role.store, role.bug);
    RequireFlags(*role.store, role.flags);
    RequireRelease(*role.store, role.flags, options);
  }
  PlanStack(&plan);
  RequireStep(*plan.target, options.during);
  PlanRunningStore(&plan);
  RequireSceneOptions(plan.options);
  plan.workload = source.make(plan.options);  // It depends on the promise, and on a running store.
  RequireHarmless(*plan.target, plan.options, plan.workload);
  RequireNodes(*plan.target, plan.options);
  if (const auto problem =
          ValidateNemesis(options.nemesis, options.nodes, RolesOfRun(*plan.target, options)))
    throw UsageError(*problem);
  PlanPoints(&plan);
  ResolveFaults(&plan);
  RequireCountableLoss(plan);
  RequireActions(plan);
  RequireLeaderStorm(plan);
  RequireKeysForSequences(plan);
  HasClientClocks(plan);  // throws
  RequireTimeRate(plan);
  RequireAudit(plan);
  RequireFaultCommands(options);
  RequireReplacements(*plan.target, options);
  RequireUpgrade(*plan.target, options);
  plan.storm = EquipStorm(plan);
  return plan;
}

std::unique_ptr<Target> MakeTarget(const Plan& plan) {
  if (plan.options.running) return MakeRunningTarget(plan);
  TargetOptions options;
  options.bug = plan.options.bug;
  options.flags = WithReleaseFolder(*plan.target, plan.options.target_flags);
  options.seed = plan.options.seed;
  options.interface = plan.workload.interface;
  options.empty = !plan.workload.client_file.empty();
  std::unique_ptr<Target> target = plan.target->make(options);
  if (plan.options.upgrade_flags.empty()) return target;
  for (const auto& [flag, value] : WithReleaseFolder(*plan.target, plan.options.upgrade_flags))
    options.flags[flag] = value;
  return WithTwoConfigurations(std::move(target), plan.target->make(options));
}

}  // namespace cleave
