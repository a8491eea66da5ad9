// What a run needs for faults at system calls.
#pragma once

#include <string>
#include <vector>

#include "harness/plan/plan.h"

namespace cleave {

class PointBook;

bool WaitsForACall(const Schedule& schedule);

/// Throws UsageError if the schedule waits for a call of a store that Cleave does not start. Leaves
/// out the shapes of these faults that the target's "avoid" rules out.
void PlanPoints(Plan* plan);

/// Where runs remember what they have struck; "" if this run strikes at no points.
std::filesystem::path FolderOfPoints(const Plan& plan);

/// Gives the book the run's rhythm, and what earlier runs of the target have struck.
void OpenPointBook(const Plan& plan, PointBook* book);

/// From now on, the runs that this process starts share the points of this store, unless
/// CLEAVE_POINTS names another folder.
void SharePoints(const std::filesystem::path& store);

}  // namespace cleave
