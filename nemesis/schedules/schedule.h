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
#include "nemesis/schedules/cue.h"
#include "nemesis/schedules/named_nodes.h"

namespace cleave {

/// An operation of the nemesis, e.g. {1.25 s, "start-partition", {"shape": "halves", …}}.
struct ScheduledFault {
  int64_t at = 0;  // nanoseconds since the main phase began
  std::string f;
  Json value;  // the fault's parameters, complete if recorded; null for a stop
  std::optional<Cue> after = std::nullopt;  // replaces `at`
  // Notes of a recorded schedule, for `cleave replay`. --schedule ignores them.
  std::string leader = "";  // who led at this start; "": unknown
  bool early = false;       // this stop came only because the main phase ended
  /// The step also waits until the store has served for so many nanoseconds: see ServiceCue.
  std::optional<int64_t> served = std::nullopt;
};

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

class Cues;

/// Repeats the faults at the same times, counted from the generator's start, and those that wait
/// for an event when `cues` says so. Only the nemesis gets the operations.
GeneratorPtr ReplayGenerator(const Schedule& schedule, Cues* cues = nullptr);
/// Goes on with that schedule when the time limit is reached `now`, for as long as its steps have
/// waited for service. Returns nullptr if they have not.
GeneratorPtr ReplayOvertime(const Schedule& schedule, Cues* cues, int64_t now);

}  // namespace cleave
