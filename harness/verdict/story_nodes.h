// Chooses the faults of a story by the nodes that it names.
#pragma once

#include "harness/verdict/story_sources.h"
#include "harness/verdict/story_steps.h"

namespace cleave {

/// The last kill, power loss or crash of each of these nodes up to `time`. What a node has lost
/// then may show only much later.
std::vector<StoryStep> LastCrashes(const StorySources& run, const NodeSet& nodes, int64_t time);

/// Whether it is known to have struck only other nodes. An admin operation concerns the whole
/// store, whichever node has taken the call.
bool SparesNodes(const FaultSpan& fault, const NodeSet& nodes);

/// One step for such faults, of which there must be one or more.
StoryStep StepOfOtherNodes(const std::vector<const FaultSpan*>& faults);

}  // namespace cleave
