// Keeps the book of an application's work, for the sequences of faults and for the end of a run.
#pragma once

#include "harness/controller/parts/parts.h"
#include "nemesis/sequences/work_wait.h"

namespace cleave {

/// The first call adds the part that keeps the book. The rules have none unless the run tests a
/// stack or has the workload `jobs`.
WorkRules RulesOfWork(const LiveRun& run);

/// Lets random faults, or the run's schedule, wait for the work: see work_gate.h.
GeneratorPtr AfterWork(const LiveRun& run, GeneratorPtr faults);

}  // namespace cleave
