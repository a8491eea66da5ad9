// The fault storm: see docs/storms.md. rounds.h plays its rounds, and extras.h aims at their ends.
#pragma once

#include "harness/run/fault.h"

namespace cleave {

inline constexpr char kStorm[] = "storm";
/// Its shapes. The first has no extras.
inline constexpr char kPlainStorm[] = "rounds", kChaseStorm[] = "chase",
                      kMembersStorm[] = "members", kKillStorm[] = "kill",
                      kPowerStorm[] = "power-loss";

inline std::vector<std::string> StormShapes() {
  return {kPlainStorm, kChaseStorm, kMembersStorm, kKillStorm, kPowerStorm};
}

std::unique_ptr<Fault> MakeStorm();

}  // namespace cleave
