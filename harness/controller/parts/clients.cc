// The clients of a run: those of its workload, spare ones, and the relay that disturbs them.
#include <algorithm>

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

void SetUpRelay(const LiveRun& run) {
  const bool needed = std::ranges::any_of(run.plan.options.nemesis, [](const std::string& word) {
    return StrikesClients(*ResolveFault(word));
  });
  if (!needed) return;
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
