// Chooses the options of one run. A run has only a few kinds of fault, because many at once keep
// the store down and hide each other.
#pragma once

#include <cmath>

#include "harness/commands/explore/turns.h"

namespace cleave {

struct ChosenTrial {
  TestRequest options;  // beside the fixed ones
  std::vector<std::string> chosen;
};

/// The main phase takes `most` seconds at the most, unless the user has fixed it. A storm that
/// sends its own requests also keeps to `most_of_storm`. `cleave test` may refuse the combination.
ChosenTrial ChooseTrial(const SearchSpace& space, const SearchMemory& memory,
                        const ChoiceCounts& tonight, double most, Random& random,
                        double most_of_storm = HUGE_VAL);

}  // namespace cleave
