// Keeps the clients' timeouts from lengthening the downtime that a run measures. Without it, all
// clients are soon waiting for a dead server, and nobody asks when its successor begins to serve.
// So while writes go unanswered, the clients take turns: one of them is always about to ask. The
// last client only reads. It keeps its connection, and so shows whether reads are down too.
#pragma once

#include "harness/record/request/test_options.h"
#include "harness/run/generator.h"

namespace cleave {

/// Wraps the generator of a workload. `repeats_reads`: see Workload::repeatable_reads.
GeneratorPtr PacedInOutages(const TestOptions& options, bool repeats_reads, GeneratorPtr clients);

}  // namespace cleave
