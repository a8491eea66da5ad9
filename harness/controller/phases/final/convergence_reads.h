// Leads the final reads of a store that only converges through the stages of ConvergenceReads.
#pragma once

#include "harness/controller/phases/final/last_phase.h"
#include "harness/run/convergence_stages.h"

namespace cleave {

// These do nothing if the workload has no such reads.

/// Requires every node but the followers of a store that serves only through its leader, and the
/// nodes that may stay down.
asio::awaitable<void> ChooseReplicas(const LastPhase& phase, const ServiceSurvey& survey);
asio::awaitable<void> ReadOverdueKeys(const LastPhase& phase);
/// Lists the nodes whose data was not compared with that of the others.
void NoteUnreadReplicas(const LastPhase& phase, Recovery* recovery);
/// The operations stay out of the history, which gets only the mark kCaughtUpMark. Returns
/// whether some key had ended wrongly.
asio::awaitable<bool> ReadAfterNextWrite(const LastPhase& phase);

}  // namespace cleave
