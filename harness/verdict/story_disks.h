// Tells when the disks wrote, synced and lost the write of a story.
#pragma once

#include "harness/verdict/story_sources.h"
#include "harness/verdict/story_steps.h"

namespace cleave {

/// A store may log its reads too, so the key's first read ends the search for its write.
std::vector<StoryStep> StepsOfDisks(const StorySources& run, const WriteFate& fate);

}  // namespace cleave
