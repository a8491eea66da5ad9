// Load that is not steady: ballast before the faults, and bursts among them.
#pragma once

#include "harness/record/request/test_options.h"
#include "harness/run/generator.h"

namespace cleave {

/// The first `options.ballast` operations of *workload, as fast as the clients go, and no longer
/// than the time limit. When they have completed, *workload is the rest. Null without ballast.
GeneratorPtr BallastOf(const TestOptions& options, GeneratorPtr* workload);

/// Like gen::Stagger, but every few seconds `count` operations go without gaps.
GeneratorPtr WithBursts(uint64_t seed, int64_t mean, int64_t count, GeneratorPtr g);

}  // namespace cleave
