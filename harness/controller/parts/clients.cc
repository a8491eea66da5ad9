// The clients of a run: those of its workload, spare ones, and the relay that disturbs them.
#include <algorithm>

#include "harness/base/json_at.h"
#include "harness/controller/parts/parts.h"
#include "harness/history/faults/requested_fault.h"
#include "harness/run/clients/spare_clients.h"
#include "nemesis/clients/diverted_clients.h"
#include "nemesis/registry.h"

namespace cleave {

void SetUpWorkload(const LiveRun& run) {
  if (run.plan.workload.set_up) run.plan.workload.set_up(&run.setup);
}

void SetUpSpareClients(const LiveRun& run) {
  TestSetup& setup = run.setup;
  if (!setup.options.keep_asking || !setup.workload.repeatable_reads) return;
  const std::vector<Node*> nodes = NodesWithClients(setup);
  std::vector<std::string> of_threads(setup.options.concurrency);
  for (size_t i = 0; i < of_threads.size(); ++i) of_threads[i] = nodes[i % nodes.size()]->name();
  setup.spare = std::make_shared<SpareClients>(setup.options, of_threads, Faults());
  setup.parts.push_back(ListeningPart(setup.spare));
}

/// A leader may acknowledge a write after the election that has overwritten it.
void SetUpLateAnswers(const LiveRun& run) {
  const Workload& workload = run.setup.workload;
  const bool has_table = At(run.setup.target.Description(), "client").contains(workload.interface);
  // Such a workload would go on without knowing what the history says, e.g. that it holds a lock.
  const bool follows_answers = workload.file || workload.on_event || workload.on_result ||
                               std::ranges::contains(workload.functions, "release");
  if (!has_table || follows_answers || run.plan.options.running) return;
  run.setup.listen = [&context = run.nemesis.context()] {
    constexpr int64_t kFailovers = 4, kUsualFailover = 2 * kSecond;
    return kFailovers * std::max(kUsualFailover, 2 * context.timeouts.ElectionTimeout());
  };
}

void SetUpRelay(const LiveRun& run) {
  const auto strikes_clients = [](const FaultInfo* fault) { return StrikesClients(*fault); };
  if (std::ranges::none_of(run.plan.faults, strikes_clients)) return;
  const auto clients = std::make_shared<DivertedClients>(run.io);
  run.nemesis.context().clients = clients->relay();
  const auto divert = [clients](const ClientOpener& open) -> ClientOpener {
    return [clients, open](Node& node, int32_t process) {
      return clients->Open(node.name(), [&] { return open(node, process); });
    };
  };
  run.setup.parts.push_back(PartOf({.wrap_clients = divert}));
}

}  // namespace cleave
