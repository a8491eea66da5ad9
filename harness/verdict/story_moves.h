// Chooses the moves of shards that a write's story tells.
#pragma once

#include "harness/verdict/story_sources.h"
#include "harness/verdict/story_steps.h"

namespace cleave {

/// The first move that had the key, and the one that best explains the read that missed the write.
/// `group` is that of the write.
std::vector<StoryStep> StepsOfMoves(const StorySources& run, const WriteFate& fate,
                                    const ReplicaGroup& group);

}  // namespace cleave
