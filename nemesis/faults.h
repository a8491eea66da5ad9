// What the files of faults share with each other and with their rows in registry.cc.
#pragma once

#include "harness/run/fault.h"

namespace cleave {

/// In the evidence of a healing: the nodes that start only when another fault ends.
inline constexpr char kLeftToOtherFault[] = "held-by-other-fault";

/// The names of the shapes of partitions, each also with "-one-way".
std::vector<std::string> PartitionShapes();
/// delay, loss, duplicate, reorder, corrupt, rate, reset or flap.
std::unique_ptr<Fault> MakeDisturber(Disturbance::Kind kind);
const std::vector<std::string>& DisturbanceShapes();
/// A shape of "corrupt" alone: TCP does not notice the damage.
inline constexpr const char* kUndetected = "undetected";
std::unique_ptr<Fault> MakeKill();
/// The nodes send nothing until it is healed, and close no connection to another node.
std::unique_ptr<Fault> MakeKillByPower();
/// The shapes that choose nodes, each also with "-strict".
std::vector<std::string> PowerLossShapes();
std::vector<std::string> StrictPowerLossShapes();
std::unique_ptr<Fault> MakeDiskTrouble(DiskTrouble::Kind kind);
/// Kinds of damage, each also with "-beyond-quorum".
const std::vector<std::string>& DamageShapes();
const std::vector<std::string>& DamageShapesBeyondQuorum();
/// How clocks go wrong, and the shapes that choose nodes.
std::vector<std::string> ClockShapes();

}  // namespace cleave
