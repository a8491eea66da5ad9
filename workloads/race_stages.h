// Plays a plan of races on each key. A stage waits for the answers of the one before, so a
// condition is true when a race begins, and false after it. One read follows each stage.
//
// Some clouds take only one write a second to each name. If a store turns away the changes that
// quickly follow another, each key rests between its stages, and its group plays other keys.
#pragma once

#include <map>

#include "harness/run/generator.h"

namespace cleave {

enum class RaceMove : uint8_t {
  kRead,
  kWrite,
  kDelete,
  kCreate,
  kSwap,        // expects the value with which the stage has begun
  kLateSwap,    // expects the value before that
  kSwapOfRead,  // expects what its thread has just read, and is left out if that was no value
};
using RaceScript = std::vector<RaceMove>;   // One thread makes these moves in their order.
using RaceStage = std::vector<RaceScript>;  // These run at the same time.
using RacePlan = std::vector<RaceStage>;

/// The result of each thread's last ok read.
using ReadsOfThreads = std::map<int32_t, Json>;

struct RaceGroup {
  int64_t first_key = 0, key_step = 1;
  std::function<RacePlan(int64_t key)> plan;
  std::shared_ptr<const ReadsOfThreads> reads;
};

/// For the threads of one group. It never ends.
GeneratorPtr PlayRaces(RaceGroup group);

}  // namespace cleave
