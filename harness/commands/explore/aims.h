// Says which runs a search owes before it goes on with its list: see kAimAtNamedFault.
#pragma once

#include "harness/commands/explore/turns.h"

namespace cleave {

inline constexpr char kSlowDisks[] = "disk-slow:all";

/// A fault of --survives with a selector that this search has not tried; "" if none is due. One
/// kind of damage can undo another, so each selector gets its own run.
std::string NamedFaultDue(const SearchSpace& space, const ChoiceCounts& tonight);

/// Empty unless a run has seen a late sync, and none has tried to turn that into a loss. A storm on
/// kSlowDisks takes their place where it can, because it strikes at the very acknowledgement.
std::vector<std::string> SequencesAfterLateSync(const SearchSpace& space,
                                                const ChoiceCounts& tonight);

/// Whether the target says that the store has no leader, or every run that could tell has.
bool ShowsNoLeader(const SearchSpace& space, const ChoiceCounts& tonight);
/// Whether such a store has had less than this share of the time in runs of kStrikesKind.
bool StrikesAreDue(const SearchSpace& space, const ChoiceCounts& tonight, double share);

}  // namespace cleave
