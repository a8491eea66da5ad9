// The plan of a test, checked before anything starts: every name exists, the target offers what the
// workload needs, and the faults and the schedule are possible.
#pragma once

#include <algorithm>
#include <chrono>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "harness/base/status.h"
#include "harness/plan/plan_workload.h"
#include "harness/record/request/test_options.h"
#include "harness/run/fault.h"
#include "harness/run/target.h"
#include "harness/run/workload.h"
#include "nemesis/schedules/schedule.h"

namespace cleave {

struct Build;
struct ClusterFile;

/// What a running cluster allows: see running/way_back.h.
struct WayBack {
  Status Allows(const FaultInfo& fault) const {
    if (!refused.contains(fault.name)) return {};
    return std::unexpected(refused.at(fault.name));
  }

  std::map<std::string, std::string> refused = {};  // faults, with the reason
  std::vector<std::string> minority_shapes = {};    // faults that choose no larger shape
  std::vector<std::string> guarded = {};  // those of them that must leave a majority at each start
  std::vector<std::string> actions = {};  // for RequireConsent
  std::string excuse = {};                // see TestSetup
};

/// What a storm has, and what it must leave out. Empty if the run has no storm.
struct StormEquipment {
  std::set<std::string> without;  // by the user's wish, the target's, or for lack of a mechanism
  std::vector<const FaultInfo*> faults;  // whose mechanisms the other ingredients use
  std::vector<std::string> lacking;      // a warning for each ingredient that the machine denies
};

struct Plan {
  bool HasFault(unsigned any_trait) const {
    return std::ranges::any_of(faults, [=](const FaultInfo* row) { return row->Has(any_trait); });
  }

  TestOptions options;
  std::shared_ptr<const TargetInfo> target;
  /// For a user's file, options.workload is its name, and the command has its path.
  Workload workload = {};
  /// The content of options.schedule, with the target's roles replaced by nodes.
  Schedule schedule;
  /// The rows of options.nemesis and of the schedule's selectors. A schedule that waits for a call
  /// also has a fault at points.
  std::vector<const FaultInfo*> faults = {};
  StormEquipment storm = {};
  /// Print errors only: the caller reads the results from the run directory.
  bool brief = false;
  /// Those of a running store, as LookAtMachines has seen them.
  std::shared_ptr<const ClusterFile> machines = nullptr;
  WayBack way_back = {};       // RunPlan sets it
  bool promise_named = false;  // by --consistency, and not by the target
  std::optional<std::chrono::steady_clock::time_point> search_ends = {};  // see TestSetup
  bool ends_if_slow = false;              // The search would rather go on in faster time.
  bool accepts_failures = false;          // see TestSetup
  std::vector<std::string> ends_at = {};  // see TestSetup
  /// In a local run, each of these paths shows the other file: see ReplaceFiles.
  std::map<std::string, std::string> replaced_files = {};
  std::shared_ptr<const Build> build = nullptr;  // RunPlan sets it
};

/// Finds a target by its name in the registry, or reads it from a JSON file (see IsTargetFile).
/// Throws UsageError for an unknown name and for a wrong description.
std::shared_ptr<const TargetInfo> RequireTarget(const std::string& name);
/// The target of these options, with the keys that their settings choose. Its `avoid` also has
/// the words of --avoid, so that everybody asks one list. `named` is the result of the function
/// above, if the caller has it already. Then the file is not read again.
std::shared_ptr<const TargetInfo> RequireTarget(const TestOptions& options,
                                                std::shared_ptr<const TargetInfo> named = nullptr);

/// Checks all options; starts nothing. Throws UsageError for an impossible combination and for an
/// unknown target, workload, fault, bug or flag; the message then names the nearest known word and
/// lists all. `named` is as for RequireTarget.
Plan MakePlan(const TestOptions& options, std::shared_ptr<const TargetInfo> named = nullptr);

/// Sets Plan::faults. Call it again after a change of the options' faults.
void ResolveFaults(Plan* plan);

/// The target with the plan's options.
std::unique_ptr<Target> MakeTarget(const Plan& plan);

}  // namespace cleave
