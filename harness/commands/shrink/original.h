// The run that is replayed or shrunk. Its directory is only read.
#pragma once

#include <filesystem>

#include "harness/commands/shrink/scenario.h"
#include "harness/commands/suite/results/night.h"
#include "harness/history/faults/log_stalls.h"
#include "harness/history/store_shape.h"

namespace cleave {

struct Original {
  std::filesystem::path directory;
  std::filesystem::path store;  // see StoreOfRun
  RunAttempt result;
  std::vector<std::string> words;  // that followed `cleave test` in the recorded command
  TestRequest request;             // what no scenario changes: see FixedRequest
  uint64_t seed = 0;
  Scenario as_run;    // what happened
  Scenario recorded;  // the same by role, and with time for the faults that were stopped early
  std::optional<Scenario> written;  // what --schedule had asked for
  Scenario replay;
  /// If a violation stopped the run: a replay that ends soon after that time.
  std::optional<Scenario> brief;
  std::string write_function;    // of its first successful write; "": there was none
  std::vector<int64_t> accused;  // times of the anomaly's operations in the main phase; not empty
  std::vector<int64_t> rounds;   // when those of its storms began, on the same clock
  std::vector<LogStall> stalls;  // on that clock too
  StoreShape shape;              // it has no group unless the run has recorded some
  /// Runs that share machines or a store need consent and come one at a time. They keep their
  /// nodes, and get no more load.
  bool shared = false;
  bool has_keys = false;   // its operations name several keys
  bool has_roles = false;  // so its nodes are not interchangeable
  /// The anomaly is that the store is slow or stuck. More load, shorter timeouts and fewer nodes
  /// could make a correct store look like that.
  bool about_time = false;
};

/// Moves the anomaly with this name or number to the front of the result's; "" moves the worst one.
/// Throws UsageError if there is none, or if this is no run of `cleave test`.
Original ReadOriginal(const std::filesystem::path& run, const std::string& anomaly);

/// This name, and the others that the same failure may get in another run.
std::vector<std::string> NamesOfFailure(const std::string& anomaly);

}  // namespace cleave
