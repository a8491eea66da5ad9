// Records the store's leader, and paces the clients during the outages of --failovers.
#include "harness/controller/parts/parts.h"
#include "harness/run/clients/outage_pacer.h"
#include "nemesis/failovers/leader_watch.h"

namespace cleave {
namespace {

asio::awaitable<void> PaceClients(TestSetup* setup) {
  Workload& workload = setup->workload;
  workload.generator =
      PacedInOutages(setup->options, workload.repeatable_reads, workload.generator);
  co_return;
}

}  // namespace

void SetUpLeaderWatch(const LiveRun& run) {
  TestSetup* const setup = &run.setup;
  const bool failovers = setup->options.failovers > 0;
  const auto watch = std::make_shared<LeaderWatch>(
      run.io.get_executor(), setup->cluster, setup->target, failovers, setup->options.running,
      [setup](const std::string& what, Json value) { setup->mark(what, std::move(value)); });
  run.cues.Watch(watch.get());
  run.nemesis.context().ask_for_leader = [watch = watch.get()] { return watch->Ask(); };
  setup->parts.push_back(ListeningPart(watch));
  if (failovers) setup->parts.push_back(PartOf({[setup] { return PaceClients(setup); }}));
}

}  // namespace cleave
