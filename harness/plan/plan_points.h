// What a run needs for faults at system calls.
#pragma once

#include <string>
#include <vector>

#include "harness/plan/plan.h"

namespace cleave {

class PointBook;

/// The faults whose mechanisms the nodes need: those of the plan, and a fault at points if the
/// schedule waits for a call. A crash point that only kills needs no disk of its own.
std::vector<std::string> FaultsToEquip(const Plan& plan);

/// Throws UsageError if the schedule waits for a call of a store that Cleave does not start. Leaves
/// out the shapes of these faults that the target's "avoid" rules out.
void PlanPoints(Plan* plan);

/// Gives the book the run's rhythm, and what earlier runs of the target have struck.
void OpenPointBook(const Plan& plan, PointBook* book);

/// From now on, the runs that this process starts share the points of this store, unless
/// CLEAVE_POINTS names another folder.
void SharePoints(const std::filesystem::path& store);

}  // namespace cleave
