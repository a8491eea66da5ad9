// The fault storm: see docs/storms.md. rounds.h plays its rounds, and extras.h aims at their ends.
#pragma once

#include "harness/run/fault.h"

namespace cleave {

inline constexpr char kStorm[] = "storm";
/// Its shapes. The first has no extras.
inline constexpr char kPlainStorm[] = "rounds", kChaseStorm[] = "chase",
                      kMembersStorm[] = "members", kKillStorm[] = "kill",
                      kPowerStorm[] = "power-loss";
/// These two have a script of their own: see nemesis/leaders.
inline constexpr char kLeadersStorm[] = "leaders", kSnapshotsStorm[] = "snapshots";
/// So has this one: see nemesis/strikes.
inline constexpr char kStrikesStorm[] = "strikes";

inline std::vector<std::string> StormShapes() {
  return {kPlainStorm, kChaseStorm,   kMembersStorm,   kKillStorm,
          kPowerStorm, kLeadersStorm, kSnapshotsStorm, kStrikesStorm};
}

/// As --nemesis has it: "storm:chase".
inline std::string StormWord(const std::string& shape) { return kStorm + (":" + shape); }

/// Chooses or checks the parameters "seed" and "timeout-ms".
void CompleteStormNumbers(Random& random, Json* parameters);

std::unique_ptr<Fault> MakeStorm();

}  // namespace cleave
