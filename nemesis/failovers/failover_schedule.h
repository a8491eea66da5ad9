// The schedule of --failovers. It takes the leader away in one way after the other. Each fault
// lasts until another node leads, and the next one waits until all nodes follow that leader.
#pragma once

#include <span>
#include <string>
#include <vector>

#include "harness/run/target.h"
#include "nemesis/schedules/schedule.h"

namespace cleave {

/// The actions with these names hand the lead to another node in good order.
bool IsSwitchover(const StoreAction& action);

struct FailoverStage {
  int failovers = 0;
  int64_t limit = 0;  // nanoseconds for a new leader, and again for the old one's return
  uint64_t seed = 0;
  /// Those that may be used: kill, pause, partition, command, and an action that is a switchover.
  std::vector<std::string> faults = {};
  std::vector<std::string> replicas = {}, coordinators = {};  // nodes; the leader is a replica
  std::vector<std::string> services = {};  // nodes that pass the clients' requests on to the store
  int64_t overlap = 0;  // for so long the fault goes on after the new leader has taken a write
  bool restarts_itself = false;  // a killed server may be back before its lease has ended
  int64_t lag = 0;               // for so long the replicas get nothing before some faults
  bool may_diverge = true;       // the old leader may take writes that reach no replica
  std::vector<std::string> bystanders = {};  // one node of each other role; each is killed once
};

bool HasWayToFailOver(const FailoverStage& stage);

/// A way that causes no failover does not count, so the schedule has a spare round for each way.
/// Every other round has lagging replicas, if its way allows that. The stage must have a way.
Schedule FailoverSchedule(const FailoverStage& stage);

struct FailoverBound {
  size_t attempts = 0, faults = 0;
};

/// The most that the schedule can do, with any seed, and also with only some of `faults`.
FailoverBound BoundOfFailovers(const FailoverStage& stage);

}  // namespace cleave
