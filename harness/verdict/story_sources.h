// The faults, leaders and groups of a run, as write_story.cc tells them.
#pragma once

#include "harness/history/faults/storm_steps.h"
#include "harness/history/run_course.h"
#include "harness/history/store_shape.h"
#include "harness/record/history_clock.h"
#include "harness/record/recorded_moves.h"
#include "harness/record/run_effort.h"
#include "harness/record/struck_faults.h"
#include "harness/verdict/keys_on_disks.h"
#include "harness/verdict/write_fate.h"

namespace cleave {

struct LeaderInStory {
  int64_t time;
  std::string node;  // "": none
  bool guessed;
};

/// Those that the store has named, and those that Cleave has guessed while it named none. A storm
/// knows its leaders sooner than the polls do.
std::vector<LeaderInStory> NamedAndGuessedLeaders(const History& history,
                                                  const std::vector<StormStep>& storm);

/// What all stories of a run draw on.
struct StorySources {
  const History& history;
  const KeysOnDisks& disks;
  std::vector<StormStep> storm = StormSteps(history);
  std::vector<LeaderInStory> leaders = NamedAndGuessedLeaders(history, storm);
  std::vector<FaultSpan> faults = FaultsAsStruck(history);
  int64_t end_of_watch = history.course().phases.end_of_main();
  const RecordedShape& shape = history.course().shapes;
  std::vector<RecordedMove> moves = RecordedMoves(history);
};

/// The leader of another group has nothing to do with a write. So a store with groups has no
/// leaders in a story whose group is unknown.
std::vector<LeaderInStory> LeadersOfGroup(const StorySources& run, const std::string& group);

/// A log belongs to the group of its name, if there is one.
ReplicaGroup GroupInStory(const StorySources& run, const WriteFate& fate);

}  // namespace cleave
