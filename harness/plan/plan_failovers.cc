// See plan_failovers.h.
#include "harness/plan/plan_failovers.h"

#include <algorithm>

#include "harness/base/folders.h"
#include "harness/base/format.h"
#include "harness/base/suggest.h"
#include "harness/cluster/remote/container_node.h"
#include "harness/history/verdict_words.h"
#include "harness/plan/running/connect_plan.h"
#include "harness/plan/running/remote_look.h"
#include "harness/plan/running/remote_plan.h"
#include "harness/record/request/loss_limit.h"
#include "harness/record/request/run_place.h"
#include "nemesis/failovers/failover_schedule.h"
#include "targets/common/tuning/timers.h"
#include "targets/connect/running_store.h"
#include "targets/registry.h"
#include "workloads/types/data_types.h"

namespace cleave {
namespace {

/// Failovers take minutes, and every read returns the whole set.
constexpr double kRateOfFailovers = 50;
constexpr int kMostFailovers = 1000, kMostWays = 6;

const std::string& CountingWorkload() {
  return std::ranges::find_if(DataTypes(), &DataType::counts_losses)->name;
}

bool StoreRunsAlready(const TestOptions& options) {
  return OnlyConnects(options) || (OnMachines(options) && MachinesOfStore(options).running());
}

std::vector<std::string> FaultsOfFailovers(const TargetInfo& target, const TestOptions& options) {
  std::vector<std::string> faults;
  if (!OnlyConnects(options)) faults = {"kill", "pause", "partition"};
  const bool running = StoreRunsAlready(options);
  const auto switchover = std::ranges::find_if(target.actions, [&](const StoreAction& action) {
    return IsSwitchover(action) && action.nodes <= options.nodes &&
           (action.on_running_store || !running);
  });
  if (switchover != target.actions.end()) faults.push_back(switchover->name);
  if (!options.fault_inject.empty()) faults.emplace_back("command");
  return faults;
}

/// Whether an old leader rejoins although it has writes that the new one lacks. Of a user's own
/// store and of a manager such as Patroni, only the user knows that.
bool OldLeaderRewinds(const Plan& plan) {
  if (!plan.options.running) return true;
  if (!OnMachines(plan.options)) return false;
  if (MachinesOfPlan(plan).machines[0].running.value("rewinds", false)) return true;
  const std::filesystem::path& file = plan.target->file;
  if (!file.empty() && !LiesIn(file, TargetsFolder().native())) return false;
  const std::shared_ptr<RunningStore> store = MakeStoreOfEachNode(plan);
  return store != nullptr && store->RiskOf(Upset::kFailover).empty();
}

/// The replicas are the nodes with clients, unless `leaders` shows that a service stands between
/// the clients and the store. Like a proxy, such a service is never cut off.
void CastNodes(const Plan& plan, const NodeSet& leaders, FailoverStage* stage) {
  std::vector<NodeRole> roles = RolesOfRun(*plan.target, plan.options);
  if (roles.empty()) roles.resize(plan.options.nodes);
  const auto name = [](size_t i) { return Format("n{}", i + 1); };
  std::set<std::string> leading;
  for (size_t i = 0; i < roles.size(); ++i) {
    if (!roles[i].clients && leaders.contains(name(i))) leading.insert(roles[i].name);
  }
  for (size_t i = 0; i < roles.size(); ++i) {
    if (roles[i].name == kProxyRole && std::cmp_greater_equal(i, plan.options.nodes)) continue;
    const bool replica = leading.empty() ? roles[i].clients : leading.contains(roles[i].name);
    auto& rest = roles[i].clients ? stage->services : stage->coordinators;
    (replica ? stage->replicas : rest).push_back(name(i));
  }
}

/// The replicas are those of the leading store. No cut separates it from the other roles.
void CastRoles(const std::vector<StackRole>& roles, FailoverStage* stage) {
  for (const StackRole& role : roles) {
    const std::vector<std::string> nodes = role.NodeNames();
    const auto inner =
        RolesOfNodes(role.store ? role.store->roles : std::vector<NodeRole>(), role.nodes);
    for (size_t i = 0; i < nodes.size(); ++i) {
      auto& of_store = inner.empty() || inner[i].clients ? stage->replicas : stage->coordinators;
      (role.leads ? of_store : stage->services).push_back(nodes[i]);
    }
    if (!role.leads) stage->bystanders.push_back(nodes.front());
  }
}

FailoverStage StageOfPlan(const Plan& plan, const NodeSet& leaders = {}) {
  const TestOptions& options = plan.options;
  FailoverStage stage = {options.failovers, options.failover_timeout, options.seed,
                         options.nemesis};
  plan.target->stack.empty() ? CastNodes(plan, leaders, &stage)
                             : CastRoles(plan.target->stack, &stage);
  // Clients that wait for the old leader give up first, unless --op-timeout makes them patient.
  stage.overlap = std::min(options.op_timeout, 4 * kSecond) + kSecond / 2;
  // An engine starts a container that it has killed only when it is told to.
  stage.restarts_itself = plan.machines && !StoreIsContainer(plan.machines->machines[0]);
  // The lag must end before the election timeout, so that the fault which follows causes the
  // failover. Cleave's own stores have shorter timeouts than a user's.
  stage.lag = (options.running ? 700 : 300) * kMillisecond;
  stage.may_diverge = OldLeaderRewinds(plan);
  if (!HasWayToFailOver(stage)) {
    throw UsageError(
        "an isolated leader may have to be rebuilt, so --failovers needs another "
        R"(fault than partition, or "rewinds": true in "running" of the cluster file)");
  }
  return stage;
}

}  // namespace

void ChooseForFailovers(const TestRequest& request, const TargetInfo& target,
                        TestOptions* options) {
  if (!options->max_rpo.empty()) {
    ParseLossLimit(options->max_rpo);
    options->online = false;  // It would stop at the first lost write.
  }
  const bool counts = std::ranges::contains(target.offers, CountingWorkload(), &Offer::interface);
  if (counts && !request.Has(&TestOptions::workload) && options->run.empty() &&
      (options->failovers != 0 || !options->max_rpo.empty())) {
    options->workload = CountingWorkload();
  }
  if (options->failovers == 0) return;
  if (options->failovers < 0 || options->failovers > kMostFailovers) {
    throw UsageError(Format("--failovers must be 0 to {}", kMostFailovers));
  }
  if (options->failover_timeout == 0) throw UsageError("--failover-timeout must be more than 0");
  for (const char* name : {"schedule", "sequences", "rounds", "calm", "during", "keep-asking"}) {
    if (!request.Has(TestOptionNamed(name).member)) continue;
    throw UsageError(Format("--failovers has its own order of faults: leave out --{}", name));
  }
  if (options->nodes < 2) {
    throw UsageError(
        "--failovers needs two nodes or more; behind a load balancer, name them with --cluster");
  }
  const auto has_replicas = [](const StackRole& role) { return role.leads && role.nodes > 1; };
  if (!target.stack.empty() && std::ranges::none_of(target.stack, has_replicas)) {
    throw UsageError(
        "--failovers needs a role with a leader and two nodes or more, such as "
        R"({"target": "postgres --topology standby"})");
  }
  const std::vector<std::string> possible = FaultsOfFailovers(target, *options);
  if (possible.empty()) {
    throw UsageError("--failovers needs the store's machines (--cluster), or --fault-inject");
  }
  options->nemesis = request.Has(&TestOptions::nemesis) ? request.options().nemesis : possible;
  for (const std::string& fault : options->nemesis) {
    if (std::ranges::contains(possible, fault)) continue;
    throw UsageError(UnknownWord("fault for --failovers", fault, possible));
  }
  if (!StoreRunsAlready(*options)) KeepOwnTimers(options);
  options->packages.clear();
  options->sequences.clear();
  options->keep_asking = false;
  if (options->on_failure != "hold") options->keep_going = true;
  if (!request.Has(&TestOptions::rate)) options->rate = kRateOfFailovers;
  if (request.Has(&TestOptions::time_limit)) return;
  const int64_t each = std::min(options->failover_timeout, 3600 * kSecond);
  options->time_limit = 2 * each * (options->failovers + kMostWays);
}

void RequireCountableLoss(const Plan& plan) {
  if (plan.options.max_rpo.empty() || plan.workload.interface == CountingWorkload()) return;
  throw UsageError(
      Format("--max-rpo needs --workload {}, which counts every lost write", CountingWorkload()));
}

void ScheduleFailovers(Plan* plan) {
  if (plan->options.failovers > 0) plan->schedule = FailoverSchedule(StageOfPlan(*plan));
}

Schedule FailoversAround(const Plan& plan, const NodeSet& leaders) {
  return FailoverSchedule(StageOfPlan(plan, leaders));
}

std::string FailoverAction(const Plan& plan) {
  const FailoverStage stage = StageOfPlan(plan);
  const FailoverBound most = BoundOfFailovers(stage);
  return Format(
      "cause {} FAILOVERS, with at most {} faults in at most {} attempts. An attempt lasts up to "
      "{}. Other clients may lose commits too, and another node may lead afterwards",
      stage.failovers, most.faults, most.attempts, Duration(stage.limit));
}

}  // namespace cleave
