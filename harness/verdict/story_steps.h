// The steps of a story, and the choice among the hundreds that a storm has.
#pragma once

#include <map>

#include "harness/history/faults/storm_steps.h"

namespace cleave {

struct StoryStep {
  int64_t time;
  std::vector<std::string> nodes;
  std::string kind, text;
  bool decides = false;  // the story makes no sense without it
  bool stays = false;    // it is never folded, although a short story may leave it out
};

/// A story that names all faults that matter, in the form that write_story.h describes.
Json StoryOfSteps(const std::string& headline, std::vector<StoryStep> steps);

/// Of many steps, those after the write and those before the read matter most.
std::vector<StoryStep> FoldedSteps(std::vector<StoryStep> all);

/// What storms did from a write until the read that missed it.
struct StormInStory {
  /// The cut in force at the write, the rounds of both operations, and a count of the rest.
  std::vector<StoryStep> steps;
  std::map<std::string, size_t> faults;  // how many of each, by the names of --nemesis
  std::string rounds;                    // "rounds 5 to 7"; "" if the storm has none
};
/// The last step before each of the `moments`, the first after it, and the first crash after it are
/// never folded.
StormInStory StormBetween(const std::vector<StormStep>& storm, int64_t write, int64_t miss,
                          const std::vector<int64_t>& moments = {});

/// A storm of leaders injects nothing until it has found a leader.
bool IsBeforeFirstRound(const std::vector<StormStep>& storm, int64_t time);

/// " in round 5", " before round 1,", or "" at other times.
std::string InRoundAt(const std::vector<StormStep>& storm, int64_t time);

}  // namespace cleave
