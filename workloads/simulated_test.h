// Helpers for tests that simulate workloads.
#pragma once

#include <set>
#include <string>
#include <vector>

#include "harness/run/simulate.h"
#include "workloads/registry.h"

namespace cleave {

inline SimulateOptions Simulated(int threads, size_t invocations) {
  SimulateOptions options;
  options.threads = threads;
  options.seed = 1;
  options.max_invocations = invocations;
  return options;
}

inline Workload Make(const char* name, uint64_t seed = 1, int64_t key_count = 0,
                     int64_t ops_per_key = 0) {
  WorkloadOptions options;
  options.seed = seed;
  options.concurrency = 10;
  options.revisit = false;
  options.key_count = key_count;
  options.ops_per_key = ops_per_key;
  return FindWorkload(name)->make(options);
}

inline std::vector<SimulatedEvent> Invocations(const Workload& workload, size_t n) {
  return SimulateInvocations(gen::Clients(workload.generator), Simulated(10, n));
}

/// The operations of the final phase; none if the workload has no final phase.
inline std::vector<SimulatedEvent> FinalInvocations(const Workload& workload,
                                                    const Answerer& answer) {
  if (!workload.final_generator) return {};
  SimulateOptions options = Simulated(10, 1'000'000);
  options.answer = answer;
  return SimulateInvocations(gen::Clients(workload.final_generator), options);
}

inline Workload MakeWithout(const char* function, const char* name) {
  WorkloadOptions options;
  options.missing = {function};
  return FindWorkload(name)->make(options);
}

inline std::set<std::string> Functions(const std::vector<SimulatedEvent>& events) {
  std::set<std::string> functions;
  for (const SimulatedEvent& e : events) functions.insert(e.op.f);
  return functions;
}

}  // namespace cleave
