// A schedule holds the faults of a run with their times. People can read and edit the file, and a
// replay repeats the faults exactly. Written by hand, it may also name events in place of times.
// Invariant: times do not decrease.
#pragma once

#include <filesystem>
#include <optional>
#include <stdexcept>
#include <string>
#include <string_view>
#include <vector>

#include "harness/base/suggest.h"
#include "harness/run/generator.h"
#include "harness/run/nodes/roles.h"
#include "nemesis/schedules/named_nodes.h"
#include "nemesis/schedules/step.h"

namespace cleave {

struct Schedule {
  int nodes = 0;  // 0: unknown
  std::vector<ScheduledFault> faults;
  // Recorded schedules do not have these, but what came of them.
  NodeNameRoles names = {};
  bool repeat = false;  // begins again after the last fault
  int failovers = 0;    // of --failovers: it ends after so many
  /// The times count from when the nodes are ready, and not from the first ok operation. A recorded
  /// schedule keeps this.
  bool from_start = false;
};

/// Where a run keeps the schedule that --schedule gave it.
inline constexpr char kRequestedSchedule[] = "requested-schedule.json";

/// "FILE: faults[3].at: must be a number of seconds, not \"x\"".
using ScheduleError = UsageError;

/// The text of schedule.json, with a line for each fault.
std::string ToText(const Schedule& schedule);
/// Throws ScheduleError for the first mistake.
Schedule ParseSchedule(std::string_view text, const std::string& name);
/// Throws ScheduleError, or std::system_error if the file cannot be read.
Schedule ReadSchedule(const std::filesystem::path& file);
/// Replaces roles in the lists of the faults' parameters by their nodes: {"nodes": ["monitor"]}
/// becomes {"nodes": ["n1"]}. `roles` has the role of each node, starting with n1.
void PutNodesForRoles(const std::vector<NodeRole>& roles, Schedule* schedule);
/// Throws ScheduleError for the first fault that is impossible on the nodes n1 … n<nodes>.
void ValidateSchedule(const Schedule& schedule, int nodes, const std::string& name);

}  // namespace cleave
