// Records the store's leader, and paces the clients during the outages of --failovers.
#include "nemesis/failovers/leader_watch.h"

#include <algorithm>

#include "harness/controller/parts/parts.h"
#include "harness/history/convergence.h"
#include "harness/plan/plan_failovers.h"
#include "harness/run/clients/outage_pacer.h"
#include "harness/run/sleep.h"

namespace cleave {
namespace {

asio::awaitable<void> PaceClients(TestSetup* setup) {
  Workload& workload = setup->workload;
  workload.generator =
      PacedInOutages(setup->options, workload.repeatable_reads, workload.generator);
  co_return;
}

/// In a stack, the nodes with clients may be a service, and the store may have another role.
asio::awaitable<void> AimAtLeadingRole(const LiveRun* run) {
  constexpr std::chrono::milliseconds kAskAgain{20};
  const auto deadline = std::chrono::steady_clock::now() +
                        std::chrono::nanoseconds(run->plan.options.failover_timeout);
  std::optional<std::string> leader = co_await run->nemesis.context().Leader();
  while (!leader && std::chrono::steady_clock::now() < deadline) {
    co_await Sleep(kAskAgain);
    leader = co_await run->nemesis.context().Leader();
  }
  if (!leader) co_return;  // The schedule's first wait reports that.
  NodeSet leaders = {*leader};
  const StoreShape& shape = run->setup.view->groups().shape();
  const bool serves = std::ranges::contains(NodesWithClients(run->setup), *leader, &Node::name);
  for (const ReplicaGroup& group : shape.groups) {
    if (shape.grouped() && !serves) leaders.insert(group.members.begin(), group.members.end());
  }
  run->cues.Replace(FailoversAround(run->plan, leaders).faults);
}

/// The verdict of --failovers depends on who leads, and a store that only converges needs none.
bool MayGuessLeader(const TestOptions& options, const Leadership& leader) {
  if (leader.told_by != Leadership::kNobody || leader.none || options.nodes == 1) return false;
  if (options.failovers > 0 || options.running) return false;
  return leader.Declared() || !OnlyConverges(options.consistency);
}

}  // namespace

void SetUpLeaderWatch(const LiveRun& run) {
  TestSetup* const setup = &run.setup;
  const bool failovers = setup->options.failovers > 0;
  const bool eager = std::ranges::any_of(run.plan.schedule.faults, [](const ScheduledFault& step) {
    return step.after && step.after->AwaitsFailover();
  });
  const bool guesses = MayGuessLeader(setup->options, setup->target.Traits().leader);
  setup->view = std::make_shared<StoreView>(setup->cluster, setup->target, guesses, setup->roles);
  setup->view->groups().BeginTurnsAt(setup->options.seed);
  run.nemesis.context().view = setup->view.get();
  const auto watch = std::make_shared<LeaderWatch>(
      run.io.get_executor(), setup->cluster, setup->target, *setup->view, eager,
      setup->options.running,
      [setup](const std::string& what, Json value) { setup->mark(what, std::move(value)); });
  run.cues.Watch(watch.get());
  run.nemesis.context().ask_for_leader = [watch = watch.get()] { return watch->Ask(); };
  setup->parts.push_back(ListeningPart(watch));
  if (failovers) setup->parts.push_back(PartOf({[setup] { return PaceClients(setup); }}));
  const bool unaimed =
      run.plan.target->stack.empty() && !std::ranges::all_of(setup->roles, &NodeRole::clients);
  if (failovers && unaimed)
    setup->parts.push_back(PartOf({[&run] { return AimAtLeadingRole(&run); }}));
}

}  // namespace cleave
