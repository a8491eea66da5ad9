// Says which runs a search owes before it goes on with its list: see kAimAtNamedFault.
#pragma once

#include "harness/explore/turns.h"

namespace cleave {

/// The words of --survives that are possible, and that no run of this search has had.
std::vector<std::string> UntriedNamedFaults(const SearchSpace& space, const ChoiceCounts& tonight);

/// Empty unless a run has seen a late sync, and none has tried to turn that into a loss.
std::vector<std::string> SequencesAfterLateSync(const SearchSpace& space,
                                                const ChoiceCounts& tonight);

}  // namespace cleave
