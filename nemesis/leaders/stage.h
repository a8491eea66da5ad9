// What a run and its storms of leaders tell each other.
#pragma once

#include <chrono>
#include <functional>
#include <set>
#include <string>

#include "harness/run/workload.h"
#include "nemesis/disk/snapshot_signs.h"

namespace cleave {

struct LeaderStormStage {
  const Workload& workload;
  std::set<std::string> without;  // see kStormIngredients
  int width = 1;                  // the most requests that a node gets at once
  std::chrono::nanoseconds recovery_time = {};
  SnapshotSources snapshots = {};
  int64_t most_rounds = 0;  // 0: no limit
  /// Says whether the node's disk is failing, so that its server may give up.
  std::function<void(const Node& node, bool failing)> disk_fails = nullptr;

  bool playing = false;     // The other clients are quiet meanwhile.
  bool winds_down = false;  // The storm ends once the majority of its round serves.
  int64_t rounds = 0;
};

}  // namespace cleave
