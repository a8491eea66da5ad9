// What a storm has done, step by step. The storm writes these events, and stories and the timeline
// read them.
#pragma once

#include <string>
#include <vector>

#include "harness/history/faults/fault_spans.h"
#include "harness/history/history.h"

namespace cleave {

inline constexpr char kStormStepEvent[] = "storm-step", kStormCrashEvent[] = "storm-crash";

struct StormStep {
  /// The nodes of kLinks are cut off until the next such step. A crashed server restarts at once.
  /// kHold and kAbsence may overlap, and last until the kRelease of their round.
  enum Kind : uint8_t {
    kRound,
    kLinks,
    kKill,
    kPowerLoss,
    kPause,
    kResume,
    kLeader,
    kGuessedLeader,
    kHold,
    kAbsence,
    kRelease,
    kLostAnswer,
    kEnd
  };

  Kind kind = kRound;
  std::vector<std::string> nodes = {};
  std::string text = {};  // a sentence; kRound and kEnd have none
  int64_t round = 0;      // 0: none has begun
  int64_t time = 0;
  Position position = 0;

  bool Crashes() const { return kind == kKill || kind == kPowerLoss; }
  bool NamesLeader() const { return kind == kLeader || kind == kGuessedLeader; }
  /// "Round 5: All links closed."
  std::string Words() const;
  /// The value of a kStormStepEvent. Crashes have their own event, which every storm writes.
  Json ToJson() const;
};

/// In their order.
std::vector<StormStep> StormSteps(const History& history);

/// The kills, power losses, pauses and partitions that the storms were made of.
std::vector<FaultSpan> IngredientsOfStorms(const History& history);

}  // namespace cleave
