// `cleave doctor --faults`: tries every fault on a small cluster, and says what it did there.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "harness/commands/doctor/trial_cluster.h"

namespace cleave {

/// Tries every fault of the registry, and prints a line for each: what was asked, what an ordinary
/// program on a node noticed, and how long it took until all was well again. Returns 0 if every
/// fault that this machine supports took effect and healed, and otherwise 255. Throws
/// NamespaceError if there can be no cluster. Call it before any thread starts.
int TryFaults();

/// Its parts, for other machines. The faults share a cluster until one of them fails, because that
/// one may not be healed.
int TryAll(asio::io_context& io, const std::vector<std::string>& faults,
           const std::function<std::unique_ptr<TrialCluster>()>& make);
void PrintFault(const char* state, const std::string& fault, const std::string& words);

/// The faults whose trials are written down in the table. The others are tried in a general way.
std::vector<std::string> FaultsWithTrials();

}  // namespace cleave
