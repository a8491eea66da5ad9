// Tells what happened to the write that a stale read has missed, or that was lost.
#pragma once

#include "harness/verdict/keys_on_disks.h"

namespace cleave {

/// Adds "story" to the detail of such anomalies: a "headline", and "steps" that each have a "time",
/// "nodes", a "kind" and a "text". If a stale read's write stays away, it also gets a "fate"
/// among the "needs". The story has "followed" if the disks have seen the
/// write. The steps that no summary may leave out have "decides". "when" names the faults and the
/// change of leader until the miss, and "brief" tells a stale read in one sentence.
void AddStoriesOfWrites(const History& history, const KeysOnDisks& disks,
                        std::vector<CheckResult>* results);

struct StorySources;
struct WriteFate;

/// One such story. `lost`: a check has found that the write stays away.
Json TellWriteStory(const StorySources& run, const WriteFate& fate, bool lost);

}  // namespace cleave
