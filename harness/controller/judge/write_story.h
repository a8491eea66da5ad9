// Tells what happened to the write that a stale read has missed, from its call on.
#pragma once

#include "harness/controller/judge/judge.h"

namespace cleave {

/// Adds "story" to the detail of such anomalies: a "headline", and "steps" that each have a "time",
/// "nodes", a "kind" and a "text". A write that stays away also gets a "fate" among the "needs".
/// The story has "followed" if the disks have seen the write.
void AddStoriesOfWrites(const RecordedRun& run, std::vector<CheckResult>* results);

}  // namespace cleave
