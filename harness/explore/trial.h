// Chooses the options of one run. A run has only a few kinds of fault, because many at once keep
// the store down and hide each other.
#pragma once

#include "harness/explore/memory.h"
#include "harness/explore/space.h"

namespace cleave {

/// How often each "DIMENSION=VALUE" was chosen.
using ChoiceCounts = std::map<std::string, double>;

/// A sequence counts half if the workload can hide a lost write.
void CountTrial(const ExploredRun& run, ChoiceCounts* counts);

struct ChosenTrial {
  TestRequest options;  // beside the fixed ones
  std::vector<std::string> chosen;
};

/// In each dimension, takes the value that is furthest behind its share, with some chance. So few
/// runs cover all values, and many runs their combinations. The main phase takes `most` seconds at
/// the most, unless the user has fixed it. `cleave test` may refuse the combination.
ChosenTrial ChooseTrial(const SearchSpace& space, const SearchMemory& memory,
                        const ChoiceCounts& tonight, double most, Random& random);

}  // namespace cleave
