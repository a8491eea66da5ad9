// Chooses what a request leaves open: the workload, the nodes, the faults and their rhythm.
#include "harness/commands/cli/test_arguments.h"

#include <algorithm>

#include "harness/base/suggest.h"
#include "harness/commands/cli/result/json_output.h"
#include "harness/commands/cli/target_arguments.h"
#include "harness/commands/cli/usage/jepsen_words.h"
#include "harness/history/faults/requested_fault.h"
#include "harness/plan/mechanisms.h"
#include "harness/plan/plan.h"
#include "harness/plan/plan_actions.h"
#include "harness/plan/plan_directory.h"
#include "harness/plan/plan_failovers.h"
#include "harness/plan/plan_stack.h"
#include "harness/plan/play_sequences.h"
#include "harness/plan/running/connect_plan.h"
#include "harness/plan/running/remote_look.h"
#include "harness/record/logins/store_url.h"
#include "harness/record/request/run_place.h"
#include "harness/run/target.h"
#include "nemesis/package.h"
#include "nemesis/registry.h"
#include "nemesis/sequences/sequences.h"
#include "targets/common/tuning/tuning.h"
#include "targets/described/own_workloads.h"
#include "targets/registry.h"

namespace cleave {
namespace {

/// An empty list counts, so that --nemesis "$UNSET" strikes nothing.
bool GivesList(const TestRequest& request, std::vector<std::string> TestOptions::* list) {
  return request.Mentions({&TestOptionOf(list), ""});
}

int NodesOf(const TestOptions& options, const TargetInfo& target) {
  const size_t servers = options.connect.empty() ? 0 : ParseStoreUrls(options.connect).size();
  // With --cluster, one URL serves all machines.
  if (servers > (OnMachines(options) ? 1U : 0U)) return static_cast<int>(servers);
  const int only = OnlyNodes(target, options.target_flags);
  if (OnMachines(options)) {
    const ClusterFile& file = MachinesOfStore(options);
    if (only == 0 || file.running()) return static_cast<int>(file.machines.size());
  }
  return only > 0 ? only : target.default_nodes > 0 ? target.default_nodes : options.nodes;
}

std::vector<std::string> UsualFaults(int nodes) {
  std::vector<std::string> faults = {"partition", "kill", "pause"};
  if (nodes == 1) faults.erase(faults.begin());  // one node has no links to cut
  return faults;
}

/// The faults that --nemesis names. Adds a warning for each fault of a package that this machine
/// cannot inject.
std::vector<std::string> FaultsOf(std::vector<std::string> words, TestOptions* options) {
  const std::string nemesis = Join(words, ",");
  for (std::string& word : words) {
    if (word == "all" && OnlyConnects(*options)) word = "clients";
  }
  std::copy_if(words.begin(), words.end(), std::back_inserter(options->packages), IsPackage);
  std::vector<std::string> faults =
      ExpandPackages(words, options->nodes, [options](const FaultInfo& fault) {
        if (OnMachines(*options)) return true;  // ConnectCluster asks the machines.
        if (OnlyConnects(*options)) return WorksOnController(fault);
        const std::string why = WhyImpossible(fault);
        if (!why.empty()) {
          options->warnings.push_back("the fault " + fault.name +
                                      " is left out, because this machine lacks " + why);
        }
        return why.empty();
      });
  if (!faults.empty() || words.empty()) return faults;
  if (OnlyConnects(*options)) {
    throw UsageError("--nemesis " + nemesis + " is impossible with --connect, because it needs " +
                     "the store's machines (--cluster); --nemesis clients is possible");
  }
  const std::string none = "none of the faults of --nemesis " + nemesis + " is possible here";
  if (options->warnings.empty()) {
    throw UsageError(none + " on --nodes " + std::to_string(options->nodes));
  }
  throw UnsupportedUsage(none + ":\n" + Join(options->warnings, "\n"));
}

/// The default faults come in the usual sequences, unless an option gives them another rhythm, or
/// the run is too short to wait for the store.
void AddSequences(const TestRequest& request, const TargetInfo& target, TestOptions* options) {
  const bool named = GivesList(request, &TestOptions::nemesis);
  const bool usual = options->schedule.empty() && !named && !options->nemesis.empty();
  const bool rhythm = request.Has(&TestOptions::nemesis_interval) || options->calm > 0 ||
                      options->nemesis_overlap != TestOptions{}.nemesis_overlap ||
                      !options->during.empty();
  const bool leaderless =
      options->nodes > 1 && target.stack.empty() && IsLeaderless(target, *options);
  if (GivesList(request, &TestOptions::sequences)) {
    if (request.Text(&TestOptions::sequences) == "none") options->sequences.clear();
    if (!options->sequences.empty() && !named) {
      options->nemesis = FaultsOfSequences(target, *options);
    }
  } else if (usual && !rhythm &&
             (options->time_limit == 0 || options->time_limit >= 10 * kSecond)) {
    options->sequences = {leaderless ? kLeaderlessSequences : kUsualSequences};
    // A run of a given length may have no time to prove further faults.
    const bool whole = !request.Has(&TestOptions::time_limit) && !request.Has(&TestOptions::ops);
    if (whole && !target.stack.empty()) {
      for (const std::string& fault : FaultsOfSequences(target, *options)) {
        if (!std::ranges::contains(options->nemesis, fault)) options->nemesis.push_back(fault);
      }
    }
  }
  if (usual) LeaveOutAvoided(target, options);
  if (request.Has(&TestOptions::keep_asking)) return;
  // The reads of spare clients would not count for --ops.
  options->keep_asking = !options->sequences.empty() && options->ops == 0 && !leaderless;
}

/// Turns "damage:flip" into "damage:flip-beyond-quorum".
void GoBeyondQuorum(std::vector<std::string>* faults) {
  bool damage = false;
  for (std::string& word : *faults) {
    const RequestedFault requested(word);
    if (requested.fault != "damage") continue;
    damage = true;
    if (word.ends_with("beyond-quorum")) continue;
    word += requested.shape ? "-beyond-quorum" : ":beyond-quorum";
  }
  if (!damage) throw UsageError("--beyond-quorum needs --nemesis damage");
}

}  // namespace

TestOptions ToTestOptions(const TestRequest& typed, std::shared_ptr<const TargetInfo> named) {
  if (!typed.Has(&TestOptions::target)) throw UsageError("target is required");
  if (TestsDirectory(typed.options())) return OptionsOfDirectory(typed);
  RefuseOptionsOfDirectory(typed);
  const auto target = RequireTarget(typed.options(), std::move(named));
  const TestRequest request = WithoutJepsenNames(typed, *target);
  TestOptions options = WithAbsoluteFolders(request, request).options();
  if (!request.Has(&TestOptions::workload)) {
    options.workload = options.run.empty() ? target->workload : kCommandsWorkload;
  }
  if (options.small_thresholds) ChooseSmallThresholds(*target, &options.target_flags);
  if (!request.Has(&TestOptions::nodes)) options.nodes = NodesOf(options, *target);
  if (!options.schedule.empty() || request.Text(&TestOptions::nemesis) == "none") {
    options.nemesis.clear();
  } else if (GivesList(request, &TestOptions::nemesis)) {
    options.nemesis = FaultsOf(ExpandActions(*target, options), &options);
  } else if (target->faults && !OnlyConnects(options)) {
    options.nemesis = UsualFaults(options.nodes);
  }
  if (request.Text(TestOptionNamed("beyond-quorum").member) == "true") {
    if (!options.schedule.empty()) {
      throw UsageError(R"(a schedule takes no --beyond-quorum: put "beyond-quorum": true into the )"
                       "value of its start-damage");
    }
    GoBeyondQuorum(&options.nemesis);
  }
  AddSequences(request, *target, &options);
  ChooseForFailovers(request, *target, &options);
  ChooseForStack(request, *target, &options);
  if (!request.Has(&TestOptions::rate) && target->traits.process_per_operation) {
    constexpr double kRateOfCommands = 50;
    options.rate = kRateOfCommands;
  }
  if (!request.Has(&TestOptions::nemesis_interval)) {
    options.nemesis_interval = target->nemesis_interval > 0
                                   ? target->nemesis_interval
                                   : NemesisInterval(options.time_limit, options.nemesis);
  }
  if (options.calm > 0 && !options.schedule.empty()) {
    throw UsageError("--calm is for --nemesis: a schedule says itself when its faults end");
  }
  if (options.op_timeout == 0) throw UsageError("--op-timeout must be more than 0");
  if (!options.nemesis.empty() && options.nemesis_interval == 0) {
    throw UsageError("--nemesis-interval must be more than 0");
  }
  options.upgrade_flags = UpgradeFlagsOf(request);
  return options;
}

Plan PlanOfTestRequest(const TestRequest& request) {
  const auto named =
      request.Has(&TestOptions::target) ? RequireTarget(request.options().target) : nullptr;
  return MakePlan(ToTestOptions(request, named), named);
}

}  // namespace cleave
