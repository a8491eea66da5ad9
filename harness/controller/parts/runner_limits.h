// Turns the options of a test into the numbers of its runner.
#pragma once

#include "harness/run/faults/deletable_pod.h"
#include "harness/run/target.h"
#include "harness/run/test.h"

namespace cleave {

/// The caller adds the clients, the journal and the observers.
inline RunnerConfig RunnerLimitsOf(const TestSetup& setup) {
  RunnerConfig config;
  const TestOptions& options = setup.options;
  config.concurrency = options.concurrency;
  config.op_timeout = options.op_timeout;
  // `command` runs a proof, the injection, and proofs of which the last may begin at the limit.
  if (!options.fault_inject.empty()) config.nemesis_timeout += 4 * options.fault_timeout;
  if (setup.nemesis != nullptr) config.nemesis_timeout += setup.nemesis->ExtraTime();
  config.nemesis_timeout += ExtraTimeForPods(setup.cluster).count();
  // A fault may stop one server after the other, and one behind a script has its time twice.
  config.nemesis_timeout += 2 * setup.target.Traits().stop_timeout.count() * options.nodes;
  config.pause = setup.client_pause.value_or(config.pause);
  // Somebody else's store must not be flooded with logins while it is in trouble.
  if (options.running) config.longest_pause = kSecond;
  // The check of convergence goes by the last read through each node.
  config.records_nodes = !setup.target.Traits().client_chooses_node || setup.workload.convergence;
  config.seed = options.seed;
  return config;
}

}  // namespace cleave
