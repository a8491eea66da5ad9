// Helpers for the names of keys and for final reads.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "harness/run/workload.h"

namespace cleave {

/// The name of key number k in the history: "k4".
std::string KeyName(int64_t k);

/// A generator that calls `make` only when it is asked, i.e. when the final phase begins.
GeneratorPtr Late(std::function<GeneratorPtr()> make);

inline constexpr int64_t kUsualTries = 100;

/// Repeats `op` every 100 ms until it succeeds, at most `tries` times, so that the run ends even if
/// a node never recovers.
GeneratorPtr UntilOkWithin(Op op, int64_t tries = kUsualTries);
/// The same for a final read that each node gets. It does not wait for followers that refuse by
/// design.
GeneratorPtr FinalReadOfNode(const WorkloadOptions& options, Op read, int64_t tries = kUsualTries);
/// Gives a copy of `reads` to a few threads of each node, however many clients the run has.
GeneratorPtr OnFewThreadsOfEachNode(const WorkloadOptions& options, GeneratorPtr reads);

}  // namespace cleave
