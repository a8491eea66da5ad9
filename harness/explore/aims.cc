// See aims.h.
#include "harness/explore/aims.h"

#include "nemesis/registry.h"

namespace cleave {

std::vector<std::string> UntriedNamedFaults(const SearchSpace& space, const ChoiceCounts& tonight) {
  if (space.Fixed("nemesis") || !space.Has("order", kRandomKind)) return {};
  std::vector<std::string> words = space.setup().survives;
  std::erase_if(words, [&](const std::string& word) {
    const std::string dimension = RequestedFault(word).shape ? "shape" : "fault";
    // Storms come first anyway.
    return !space.Has(dimension, word) || AnyFaultHas({word}, kForcesElections) ||
           tonight.Of(dimension + "=" + word).begun > 0;
  });
  return words;
}

std::vector<std::string> SequencesAfterLateSync(const SearchSpace& space,
                                                const ChoiceCounts& tonight) {
  if (tonight.late_syncs == 0 || tonight.Of(kAimAtLateSync).begun > 0) return {};
  std::vector<std::string> names = PreferencesOfSearch().sequences_of_late_sync;
  std::erase_if(names, [&](const std::string& name) { return !space.Has("sequence", name); });
  return names;
}

}  // namespace cleave
