// Declares the functions that make faults. Each fault has its own file; registry.cc lists them.
#pragma once

#include "harness/run/fault.h"

namespace cleave {

std::unique_ptr<Fault> MakePartition();
/// The names of the shapes of partitions, each also with "-one-way".
std::vector<std::string> PartitionShapes();
/// delay, loss, duplicate, reorder, corrupt, rate, reset or flap.
std::unique_ptr<Fault> MakeDisturber(Disturbance::Kind kind);
const std::vector<std::string>& DisturbanceShapes();
/// A shape of "corrupt" alone: TCP does not notice the damage.
inline constexpr const char* kUndetected = "undetected";
std::unique_ptr<Fault> MakeHold();
std::unique_ptr<Fault> MakePause();
std::unique_ptr<Fault> MakeKill();
std::unique_ptr<Fault> MakeShutdown();
std::unique_ptr<Fault> MakeReplace();
std::unique_ptr<Fault> MakePowerLoss();
/// The shapes that choose nodes, each also with "-strict".
std::vector<std::string> PowerLossShapes();
std::vector<std::string> StrictPowerLossShapes();
std::unique_ptr<Fault> MakeDiskTrouble(DiskTrouble::Kind kind);
std::unique_ptr<Fault> MakeOomKill();
std::unique_ptr<Fault> MakeProcessor();
/// Kinds of damage, each also with "-beyond-quorum".
const std::vector<std::string>& DamageShapes();
const std::vector<std::string>& DamageShapesBeyondQuorum();
std::unique_ptr<Fault> MakeDamage();
std::unique_ptr<Fault> MakeUpgrade();
std::unique_ptr<Fault> MakeClock();
/// How clocks go wrong, and the shapes that choose nodes.
std::vector<std::string> ClockShapes();
std::unique_ptr<Fault> MakeAnswerLost();
std::unique_ptr<Fault> MakeRequestDelayed();
std::unique_ptr<Fault> MakeClientReset();
std::unique_ptr<Fault> MakeClientCut();
std::unique_ptr<Fault> MakeCommandFault();

}  // namespace cleave
