// `cleave doctor --faults`: tries every fault on a small cluster, and says what it did there.
#pragma once

#include <string>
#include <vector>

namespace cleave {

/// Tries every fault of the registry, and prints a line for each: what was asked, what an ordinary
/// program on a node noticed, and how long it took until all was well again. Returns 0 if every
/// fault that this machine supports took effect and healed, and otherwise 255. Throws
/// NamespaceError if there can be no cluster. Call it before any thread starts.
int TryFaults();

/// The faults whose trials are written down in the table. The others are tried in a general way.
std::vector<std::string> FaultsWithTrials();

}  // namespace cleave
