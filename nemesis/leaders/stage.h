// What a run and its storms of leaders tell each other. harness/controller/parts/leader_storm.cc
// sets it up before the clients begin, and reads it to let other faults start and stop.
#pragma once

#include <chrono>
#include <functional>
#include <map>
#include <set>
#include <string>

#include "harness/run/workload.h"
#include "nemesis/disk/snapshot_signs.h"
#include "nemesis/points/probed_files.h"

namespace cleave {

struct LeaderStormStage {
  const Workload& workload;
  std::set<std::string> without;  // see kStormIngredients
  int width = 1;                  // the most requests that a node gets at once
  std::chrono::nanoseconds recovery_time = {};
  std::chrono::nanoseconds start_time = {};  // until all nodes were ready for the first time
  SnapshotSources snapshots = {};
  int64_t most_rounds = 0;  // 0: no limit
  /// Says whether the node's disk is failing, so that its server may give up.
  std::function<void(const Node& node, bool failing)> disk_fails = nullptr;
  /// Whether another fault is in force that may keep a majority from serving.
  std::function<bool()> hindered = nullptr;
  /// Whether another fault stops or starts this node's server. The storm then leaves it alone.
  std::function<bool(const Node& node)> taken = nullptr;
  /// Describes the other faults that are in force.
  std::function<std::vector<std::string>()> other_faults = nullptr;
  bool slow_disks = false;
  bool blames = true;  // false: the run has a fault that may stall a correct store for good
  std::map<std::string, ProbedFiles> probed = {};  // by node

  /// The first rounds measure the unharmed store. A majority is overdue after a few elections.
  bool in_first_rounds = true, awaits_majority = false, overdue = false;
  std::set<const Node*> paused = {};  // by the storm
  bool playing = false;     // The other clients are quiet meanwhile.
  bool winds_down = false;  // The storm ends once the majority of its round serves.
  int64_t rounds = 0;
};

}  // namespace cleave
