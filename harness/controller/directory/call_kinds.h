// A run repeats itself. So its calls are sorted into kinds, and each kind gets its turn before any
// gets another one.
#pragma once

#include "harness/cluster/states/recording.h"

namespace cleave {

/// Replaces the numbers and hashes in a path, so that similar files get one name: "objects/#/#".
std::string MaskedPath(const std::string& path);
/// "write", "rename".
std::string VerbOfCall(const LoggedCall& call);
/// Equal for like calls on like files: "write #.log".
std::string KindOfCall(const Recording& recording, size_t call);
/// That of the two calls before the point.
std::string KindOfPoint(const Recording& recording, size_t point);
/// A hash of the calls and their masked paths, or 0 if none changes anything. It ignores how often
/// each call is repeated.
uint64_t ShapeOfCalls(const std::vector<LoggedCall>& calls);

/// Gives a round to each point from `first` on whose last call is `chosen`. Round 0 has the first
/// point of each kind, round 1 the last one, and each later round one more, drawn by the seed. The
/// points before the first line create the store, so their kinds are others.
std::map<size_t, size_t> RoundsOfPoints(const Recording& recording, size_t first, uint64_t seed,
                                        const std::function<bool(const LoggedCall&)>& chosen = {});

/// One of the chosen calls of each kind: the first that follows a line, or else the last.
std::set<size_t> OneCallOfEachKind(const Recording& recording,
                                   const std::function<bool(const LoggedCall&)>& chosen);

/// The points that follow a line, from `first` on.
std::vector<size_t> PointsOfLines(const Recording& recording, size_t first = 1);

}  // namespace cleave
