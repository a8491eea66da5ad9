// The ways to change a scenario. None adds a kind of fault, changes a fault's figures or reorders
// operations. An edit that is impossible returns the scenario as it is.
#pragma once

#include <functional>
#include <set>

#include "harness/commands/shrink/scenario.h"

namespace cleave {

/// The time before an operation, or after the last one.
struct Gap {
  size_t index = 0;
  int64_t length = 0;
  bool quiet = false;  // no fault is in force
};

/// Gives each gap a new length, which it rounds for the reader.
Scenario Retimed(Scenario scenario, const std::function<int64_t(const Gap&)>& length);

/// Keeps the episodes with these numbers, at their times.
Scenario WithOnly(Scenario scenario, const std::set<size_t>& episodes);

/// Repeats the faults, with a rest between the rounds, for `rounds` times as long.
Scenario Repeated(Scenario scenario, int rounds);

/// Removes nodes from the cluster and from every fault. The others are numbered anew.
Scenario WithoutNodes(const Scenario& scenario, const std::set<int>& removed);

}  // namespace cleave
