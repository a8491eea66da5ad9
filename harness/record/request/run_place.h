// Where a run takes place. Whether Cleave has started the store is another question, which
// TestOptions::running answers: a store on machines may be either.
#pragma once

#include "harness/record/request/test_options.h"

namespace cleave {

/// Agents serve the nodes of a cluster file.
inline bool OnMachines(const TestOptions& options) { return !options.cluster.empty(); }

/// The run reaches the store only as a client: --connect without --cluster.
inline bool OnlyConnects(const TestOptions& options) {
  return !OnMachines(options) && (options.running || !options.connect.empty());
}

/// Cleave starts the servers on this machine, in namespaces of their own.
inline bool IsLocal(const TestOptions& options) {
  return !OnMachines(options) && !OnlyConnects(options);
}

/// The faults may strike what other people use. Nobody knows what a user's command reaches.
inline bool MayDisturbOthers(const TestOptions& options) {
  return !IsLocal(options) || !options.fault_inject.empty();
}

}  // namespace cleave
