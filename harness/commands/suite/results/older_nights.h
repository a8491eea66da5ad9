// The one place that knows how older releases have stored a night. The readers of night.h get only
// today's format.
#pragma once

#include "harness/base/json.h"

namespace cleave {

/// Since version 2, a test's past no longer repeats what its findings say.
inline constexpr int kNightVersion = 2;

/// For night.json. Throws std::exception if it is damaged, or of a later release.
Json UpgradeNight(Json night);

/// For a line of runs.jsonl. A resumed night has lines of several releases, so a line is upgraded
/// by what it lacks, and not by the night's version.
Json UpgradeNightRun(Json run);

}  // namespace cleave
