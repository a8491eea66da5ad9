// What happened in a run beside the clients' operations: its phases, faults, leaders, groups and
// exits. This is the only reader of those events, so that all checks and reports agree on them.
// Get it from History::course(). Times are nanoseconds on the history's clock.
#pragma once

#include <functional>
#include <initializer_list>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "harness/history/faults/fault_spans.h"
#include "harness/history/leaders.h"
#include "harness/history/store_shape.h"

namespace cleave {

inline constexpr char kServerExitMark[] = "server-exit";

/// When each phase began. A run that broke off lacks the later ones, and another tool's lacks all.
struct RunPhases {
  FaultMoment main, heal, recovery, final, done;
  std::vector<std::pair<std::string, FaultMoment>> all;  // with their names, in order

  int64_t clients_started = kNoTime;  // when the first client program could read a request
  int64_t clients_stopped = kNoTime;  // when those of the main phase stopped calling
  int64_t last_stop = INT64_MAX;      // when Cleave began to stop the servers for good
  int64_t ballast = 0, warm_up = 0;   // durations, at the beginning of the main phase
  bool faults_from_start = false;     // The schedule did not wait until the store served.
  std::optional<uint64_t> restarts;   // of servers, before the final reads

  /// The moment from which the recorded schedule and the time limit count.
  int64_t schedule_start() const { return (main ? main.time : 0) + ballast + warm_up; }
  /// Afterwards Cleave asks for the leader only around the final reads. INT64_MAX: unknown.
  int64_t end_of_main() const { return heal.time == kNoTime ? INT64_MAX : heal.time; }
};

/// A server has ended without Cleave's doing: see harness/run/nodes/crash_watch.h.
struct RecordedExit : FaultMoment {
  enum Cause : uint8_t { kCrash, kFault, kDesign, kInterrupted, kEnvironment, kOutside, kUnknown };

  std::string node;
  Cause cause = kUnknown;
  bool runs_on = false;  // It has only logged a failure, or lost one of its processes.
  Json value;            // its code or signal, its log and its backtrace
};

struct RunCourse {
  RunCourse() = default;
  /// O(size of the events).
  explicit RunCourse(const History& history);

  /// Those of `marks` that have one of these names.
  std::vector<std::reference_wrapper<const RunMark>> Marks(
      std::initializer_list<std::string_view> names) const;

  RunPhases phases;
  std::vector<FaultSpan> faults;
  Leaders leaders;
  RecordedShape shapes;
  std::shared_ptr<const NodeRoles> roles;  // nullptr if the history names none
  std::vector<RecordedExit> exits;
  /// In their order: the operations of the nemesis, and the notes that belong to one feature, such
  /// as the steps of a storm or of a migration. Phases, leaders, groups and exits are not here.
  std::vector<RunMark> marks;
  std::map<FunctionId, std::vector<FaultMoment>> moments;  // of all events, by their kind
};

}  // namespace cleave
