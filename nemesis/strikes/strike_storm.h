// storm:strikes: short faults inside the clients' requests. See docs/storms.md.
#pragma once

#include <set>

#include "harness/history/event.h"
#include "harness/run/fault.h"

namespace cleave {

/// What a run tells its storm of strikes.
struct StrikeStage {
  std::set<std::string> without = {};  // see kStormIngredients
  bool slows_disks = false;
  int64_t op_timeout = 0;  // nanoseconds
  int clients = 1;
  /// Nanoseconds after which clients give up while a node is absent; 0 at other times. Otherwise
  /// they would all wait for that node, and the rest of the store would stand idle.
  int64_t patience = 0;
  /// The storm sets it while it lasts. It gets each event of a client.
  std::function<void(const Event& event)> listener = nullptr;
};

std::unique_ptr<Fault> NewStrikeStorm();

}  // namespace cleave
