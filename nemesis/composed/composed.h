// Composes sequences from the "parts" of sequences.json, so that a search is not limited to the
// written ones. Each part has alternatives, with a "weight", the fewest "nodes" and "steps".
// Composing begins with the part "sequence". Beside those of sequences.h there are these steps:
//
//   {"any": PART}        one of its alternatives that the run's faults allow
//   {"who": NAMES}       the node that later steps call "who"
//   {"beats": [A, B]}    a random time between the two; each doubling is equally likely
//   {"stop": "x|y"}      the one of these that began last; the alternative needs one
//   {"stop": "all"}      all that is active
#pragma once

#include <deque>
#include <set>

#include "harness/base/random.h"
#include "nemesis/sequences/sequences.h"

namespace cleave {

/// Its name in --sequences. Neither "usual" nor "all" stands for it.
inline constexpr char kComposedSequence[] = "composed";

/// It has no steps of its own.
const FaultSequence& ComposedSequence();
const Json& SequenceParts();

/// The faults and actions of the limits that a composed sequence can have. A fault at points may
/// have a shape there, which it then keeps.
std::set<std::string> ComposableFaults(const SequenceLimits& limits);

/// Steps without choices, which stop all that they start. They have one of `wanted` if possible.
std::deque<Json> ComposeSequence(const SequenceLimits& limits, const std::set<std::string>& wanted,
                                 Random& random);

}  // namespace cleave
