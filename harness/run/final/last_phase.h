// The last phase of a test: the final reads, and then the question whether the store takes writes.
// A store may open its ports long before it serves, so both are repeated for the recovery time.
#pragma once

#include <vector>

#include "harness/run/clients/client_places.h"
#include "harness/run/clients/node_clients.h"
#include "harness/run/final/final_answers.h"
#include "harness/run/final/final_calls.h"
#include "harness/run/final/missed_writes.h"
#include "harness/run/final/recovery.h"
#include "harness/run/live/store_view.h"
#include "harness/run/runner.h"
#include "harness/run/workload.h"

namespace cleave {

struct LastPhase {
  const RecoveryPhase& recovery;
  const Workload& workload;
  Runner& runner;  // for the workload's own generators
  NodeClients& clients;
  const ClientPlaces& places;
  const FinalCalls& calls;
  MissedWrites& missed;
  const std::vector<Node*>& nodes = clients.nodes();

  /// Pauses between two rounds, and starts those of the nodes whose servers have ended.
  asio::awaitable<void> BeforeNextRound(const std::set<const Node*>& owing) const;
};

/// Makes the final reads, and corrects what the probes have said. `answers` must get their events.
/// Then it drains the workload's backlog.
asio::awaitable<void> JudgeFinalReads(const LastPhase& phase, const FinalAnswers& answers,
                                      Recovery* recovery);

}  // namespace cleave
