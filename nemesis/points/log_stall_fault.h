// The fault stall-point:log. A server logs just where something rare happens, so each kind of line
// is a failpoint that needs no special build. The fault holds the thread that writes a line, on
// every node, again and again, while other faults go on.
#pragma once

#include "nemesis/points/point_fault.h"

namespace cleave {

inline constexpr char kLogShape[] = "log", kLogStalls[] = "stall-point:log";

/// Whether these parameters of a start belong to this fault.
bool StallsAtLogs(const Json& parameters);

/// Of the faults that a run names, those without whose effect it is vacuous. Stalls at log lines
/// only sharpen other faults, which also test a server that logs nothing.
std::vector<std::string> FaultsToProve(std::vector<std::string> named, size_t faults_of_run);

std::unique_ptr<PointFault> MakeLogStallFault();

}  // namespace cleave
