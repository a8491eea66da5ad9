// Makes the workload of a plan, whether it is built in or a user's file, and fits it to the target.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <string>

#include "harness/record/request/test_options.h"
#include "harness/run/target.h"
#include "harness/run/workload.h"

namespace cleave {

/// What --workload names.
struct WorkloadSource {
  std::string name;  // in the run's files
  std::string word;  // names it in every directory
  /// Throws UsageError if it cannot run with these options.
  std::function<void(const TestOptions& options)> require;
  std::function<Workload(const TestOptions& options)> make;
  /// The values of its own settings, with the defaults. --set gives them like the target's.
  std::map<std::string, std::string> settings = {};
};

/// Throws UsageError for an unknown word, and WorkloadError for a file that cannot be loaded.
WorkloadSource FindWorkloadSource(const std::shared_ptr<const TargetInfo>& target,
                                  const std::string& word,
                                  const std::map<std::string, std::string>& given = {});

/// Throws UsageError if the target or the options do not fit the workload. Returns the consistency
/// level that the run is judged by; "" if the workload has an invariant of its own.
std::string RequireFit(const TargetInfo& target, const TestOptions& options,
                       const Workload& workload);
/// Throws UsageError if the workload would harm a store that is running already.
void RequireHarmless(const TargetInfo& target, const TestOptions& options,
                     const Workload& workload);

/// The workload as this target can run it: without functions that the target does not offer, if the
/// workload can do without them.
Workload MakeWorkload(const WorkloadInfo& info, const TargetInfo& target, WorkloadOptions options);

/// Whether the target's clients support the workload's interface with all functions that it calls.
bool Offers(const TargetInfo& target, const Workload& workload);

WorkloadOptions WorkloadOptionsOf(const TestOptions& options);

}  // namespace cleave
