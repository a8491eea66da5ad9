// What the flags of a SQL target mean for the workload `sql`.
#pragma once

#include <string>
#include <utility>
#include <vector>

#include "harness/run/test_options.h"
#include "harness/run/workload.h"
#include "workloads/types/sql/statements.h"

namespace cleave {

/// Whether the workload is `sql`. Throws UsageError if another one has its flags.
bool UsesSql(const TestOptions& options);

/// With --features or --script. Throws UsageError.
Workload SqlWorkloadOf(const TestOptions& options, const WorkloadOptions& workload);

/// What the vendor documents for the run's --isolation.
std::string SqlPromiseOf(const TestOptions& options);

/// The options among which `cleave explore` chooses for a run of `sql`, with their weights. None of
/// them changes what `fixed` has.
std::vector<std::pair<std::string, double>> SqlVariants(const TestOptions& fixed);

/// The text of a file for --script, which plays each script so many times.
std::string ScriptFileText(const std::vector<predicates::Script>& scripts, int times);

}  // namespace cleave
