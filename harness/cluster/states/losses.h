// Chooses the losses that are tried at a crash point. There are too many to try all: n unsynced
// sectors allow 2^n. A mistake nearly always needs only one call to be lost while a later one is
// kept (Pillai et al., "All File Systems Are Not Created Equal", OSDI 2014).
#pragma once

#include "harness/cluster/states/crash_point.h"

namespace cleave {

/// Returns whether it wants more.
using LossVisitor = std::function<bool(const Loss&)>;

/// Loses all that is pending.
Loss TotalLoss(const CrashPoint& point);

/// Nothing, everything, the names, the data, and the data without the sizes. All these functions
/// return whether they came to their end.
bool EachWholeLoss(const CrashPoint& point, const LossVisitor& visit);

/// Each of the newest files. For each of the newest calls: that call, all from it on, all data but
/// its own, and tears of it. Every subset, if there are few calls.
bool EachNearLoss(const CrashPoint& point, const LossVisitor& visit);

/// For each older call: that call, all from it on, and its file.
bool EachFarLoss(const CrashPoint& point, const LossVisitor& visit);
bool HasFarLosses(const CrashPoint& point);

}  // namespace cleave
