// The fault stall-point:log. A server logs just where something rare happens, so each kind of line
// is a failpoint that needs no special build. The fault holds the thread that writes a line, on
// every node, again and again, while other faults go on.
#pragma once

#include "nemesis/points/point_fault.h"

namespace cleave {

inline constexpr char kLogShape[] = "log", kLogStalls[] = "stall-point:log";

/// Whether these parameters of a start belong to this fault.
bool StallsAtLogs(const Json& parameters);

std::unique_ptr<PointFault> MakeLogStallFault();

}  // namespace cleave
