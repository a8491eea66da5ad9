// A workload: which operations to run on a target, and how to judge the results. It does not depend
// on the target.
#pragma once

#include <algorithm>
#include <string>
#include <string_view>
#include <vector>

#include "harness/run/generator.h"

namespace cleave {

struct WorkloadOptions {
  uint64_t seed = 0;
  int concurrency = 5;
  int nodes = 5;
  /// The number of independent keys in use at once, and of operations on each key before it
  /// retires; 0: the workload's default.
  int64_t key_count = 0;
  int64_t ops_per_key = 0;
  /// For transactions: the most micro-operations in one, and the exponent of the Zipf distribution
  /// that chooses their keys; exponent 0: uniformly.
  int64_t max_txn_length = 4;
  double key_skew = 0.8;
  /// Functions that the target does not offer. A workload does without them if it can.
  std::vector<std::string> missing = {};
  bool revisit = true;  // whether retired keys are read again during the run
  bool reads_may_lag = false;  // whether the store's promise allows stale reads
  bool Misses(std::string_view function) const {
    return std::find(missing.begin(), missing.end(), function) != missing.end();
  }
};

/// How far the final reads came, in keys.
struct KeyCoverage {
  int64_t used = 0, read = 0;
  int64_t unreadable = 0;  // keys that no node returned, although nodes returned others
};

struct Workload {
  std::string interface;               // the data type that clients must speak
  std::vector<std::string> functions;  // what it calls of that type: a target must offer all
  /// For client threads. It never ends by itself: the runner bounds and paces it.
  GeneratorPtr generator;
  /// Runs after healing and recovery, e.g. final reads; may be nullptr. It runs again if the
  /// store did not answer.
  GeneratorPtr final_generator;
  int64_t final_time = 30 * kSecond;  // nanoseconds: nothing of the final phase starts later
  std::vector<std::string> checkers;  // by name; the first judges the data
  /// These two are for workloads whose keys retire, and may be empty.
  std::function<void()> after_fault = nullptr;
  std::function<KeyCoverage()> coverage = nullptr;
  /// Hears the key and the result of each ok operation, before the generators do. May be empty.
  std::function<void(int32_t thread, const std::string& f, const Json& key, const Json& result)>
      on_result = nullptr;
  /// Whether any client may repeat any read at any time, without misleading the checker.
  bool repeatable_reads = false;
  /// One call of each function that changes data, the plainest first. After the final reads, they
  /// show whether the store takes writes again. No checker sees them. `n` is new each time, and
  /// greater than the number of operations so far. May be empty.
  std::function<std::vector<Op>(int64_t n)> write_again = nullptr;
  /// For a workload whose operations are not functions of its data type: the calls that a client
  /// makes for one, in order, and its result from theirs. Both may be empty.
  std::function<std::vector<Op>(const Invocation& op)> calls = nullptr;
  std::function<Json(const Invocation& op, const std::vector<Json>& results)> result = nullptr;
};

/// A row of workloads/registry.cc.
struct WorkloadInfo {
  std::string name;
  std::string summary;
  Workload (*make)(const WorkloadOptions& options);
};

}  // namespace cleave
