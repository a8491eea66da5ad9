// The generators of a user's workload. Cleave decides which threads work on which key, and when.
// The user's program says what each thread does next. Unlike other generators these keep state.
#pragma once

#include "harness/run/workload.h"
#include "workloads/own/workload_file.h"

namespace cleave {

struct OwnOperationsOptions {
  WorkloadOptions workload;
  bool keyed = true;
  /// What the client can do; empty: anything, or the program knows it.
  std::vector<std::string> functions = {};
};

/// Starts the program, and sets the generators of `workload`. They throw WorkloadError. Returns the
/// function that must get each event of a client before the generators do.
std::function<void(const Event&)> AddOwnOperations(const WorkloadFile& file,
                                                   const OwnOperationsOptions& options,
                                                   Workload* workload);

}  // namespace cleave
