// Makes a store show its responses: when it is calm, when a node is cut off, and after a restart.
#pragma once

#include "harness/controller/doctor/rehearsal_steps.h"
#include "harness/init/learn/evidence.h"

namespace cleave {

/// The nodes must be ready. It needs no rule of the file, because it only looks for the numbers
/// that it wrote. A store that fails under these faults just shows fewer responses.
asio::awaitable<void> ExperimentWithClients(const RehearsedStore& stage,
                                            std::vector<ObservedCall>* calls);

}  // namespace cleave
