// The last phase of a test: the final reads, and then the question whether the store takes writes.
// A store may open its ports long before it serves, so both are repeated for the recovery time.
#pragma once

#include <vector>

#include "harness/controller/phases/final/final_answers.h"
#include "harness/controller/phases/final/final_calls.h"
#include "harness/controller/phases/final/recovery.h"
#include "harness/run/clients/client_places.h"
#include "harness/run/clients/node_clients.h"
#include "harness/run/live/end_table.h"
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
  EndTable& table;
  bool fresh_reads = false;  // see TestSetup
  const std::vector<Node*>& nodes = clients.nodes();
  mutable bool restarted = false;  // The audit sets it once all nodes are back from its restart.

  /// Pauses between two rounds, and starts those of the nodes whose servers have ended.
  asio::awaitable<void> BeforeNextRound(const std::set<const Node*>& owing) const;
  /// The whole recovery time has passed in vain. Adds why the store may not be to blame.
  void ExcuseFailure(Recovery* found) const;
};

/// Whether clients other than the workload's threads may repeat its final reads.
bool AnyClientMayRead(const LastPhase& phase);

/// Makes the final reads, and corrects what the probes have said. `answers` must get their events.
/// Then it drains the workload's backlog.
asio::awaitable<void> JudgeFinalReads(const LastPhase& phase, FinalAnswers& answers,
                                      Recovery* recovery);

}  // namespace cleave
