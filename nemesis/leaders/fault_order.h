// Draws the order of a round's faults. Each choice is dealt from a shuffled deck, so a short storm
// has every moment and every party before it repeats one.
#pragma once

#include "nemesis/leaders/round.h"

namespace cleave {

/// Nothing for a round in the usual order. The caller draws the kind of crash.
std::optional<FaultOrder> DrawFaultOrder(uint64_t seed, int64_t round);

}  // namespace cleave
