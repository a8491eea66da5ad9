// One bug shows as several anomalies. This tells which of a run's anomalies follow from another
// one, and to which family each belongs.
#pragma once

#include <string>
#include <vector>

#include "harness/record/findings/seen_anomaly.h"

namespace cleave {

/// In --known and in a suite's "known", an id has this before it.
inline constexpr char kIdMark[] = "id:";

inline constexpr char kCrashAnomaly[] = "crashed", kNoRecoveryAnomaly[] = "did-not-recover";

/// The one of `all` that gives this one its id, because this one follows from it.
const SeenAnomaly& SpeakerOf(const SeenAnomalies& all, const SeenAnomaly& seen);

/// Whether a bug that shows as `cause` can also have caused `seen`, in the same run.
bool Explains(const SeenAnomaly& cause, const SeenAnomaly& seen);

/// Whether it is a stale read whose write no node had at its last read.
bool IsWriteThatStaysAway(const SeenAnomaly& seen);

/// Whether it is a cycle of transactions that needs no feature of SQL.
bool IsCycleOfRun(const SeenAnomaly& seen);
bool HasFamily(const SeenAnomaly& seen);

/// Small letters, digits and hyphens, so that a shell needs no quotes.
std::string AsId(const std::string& words);
/// For an anomaly of SQL: "cycle-with-move-and-reuse". All cycles have the same word.
std::string IdWithFeatures(const SeenAnomaly& seen, std::vector<std::string> features);
/// The id of its family, as if no bug had been published: "lost-writes".
std::string BroadId(const SeenAnomalies& all, const SeenAnomaly& seen);

}  // namespace cleave
