// The fault storm and its selectors: see docs/storms.md. leaders/ plays the first two, and strikes/
// the third.
#pragma once

#include <string>

namespace cleave {

inline constexpr char kStorm[] = "storm";
inline constexpr char kLeadersStorm[] = "leaders", kSnapshotsStorm[] = "snapshots",
                      kStrikesStorm[] = "strikes";

/// As --nemesis has it: "storm:leaders".
inline std::string StormWord(const std::string& shape) { return kStorm + (":" + shape); }

}  // namespace cleave
