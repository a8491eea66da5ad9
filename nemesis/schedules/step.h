// Schedules, sequences and --failovers are all read into these steps, which Cues plays.
#pragma once

#include <optional>
#include <string>

#include "harness/history/faults/requested_fault.h"
#include "nemesis/schedules/cue.h"

namespace cleave {

/// An operation of the nemesis, e.g. {1.25 s, "start-partition", {"shape": "halves", …}}.
struct ScheduledFault {
  enum Place : uint8_t { kNowhere, kNodes, kIsolate, kApart, kHub, kTo, kCut };  // see sequences.h
  /// What the step does in the move of a shard: see move_strikes.h.
  struct AtMove {
    enum Role : uint8_t { kNone, kOnward, kStrike, kHold, kHoldAgain, kSequel };
    Role role = kNone;
    size_t number = 0;        // of a strike in MoveFaults, or of the moment that a step waits for
    std::string turn = {};    // the name of a strike; for a hold and its sequel, that of the sequel
    std::string action = {};  // that moves the shard
  };

  int64_t at = 0;      // nanoseconds since the main phase began
  std::string f = {};  // "": the step only waits
  Json value = {};     // the fault's parameters, complete if recorded; null for a stop
  std::optional<Cue> after = std::nullopt;  // replaces `at`
  // Notes of a recorded schedule, for `cleave replay`. --schedule ignores them.
  std::string leader = "";  // who led at this start; "": unknown
  bool early = false;       // this stop came only because the main phase ended
  /// The step also waits until the store has served for so many nanoseconds: see ServiceCue.
  std::optional<int64_t> served = std::nullopt;
  // What a sequence leaves to its StepGuide. No schedule file has these.
  Place place = kNowhere;
  std::string names = {};  // of the nodes at that place
  bool recast = false;     // later steps choose the nodes of the names anew
  AtMove move = {};

  /// The fault that the step starts; "" if it starts none.
  std::string started() const {
    const auto operation = FaultOperation::Parse(f);
    return operation && operation->starts ? operation->fault : "";
  }
};

inline ScheduledFault StartStep(const std::string& fault) {
  return {0, FaultOperation{true, fault}.name(), Json::object()};
}
inline ScheduledFault StopStep(const std::string& fault) {
  return {0, FaultOperation{false, fault}.name()};
}
inline ScheduledFault WaitStep(Cue::Paced paced, double beats = 0) {
  return {.after = Cue{.needs_snapshot = paced == Cue::kSnapshot, .paced = paced, .beats = beats}};
}

}  // namespace cleave
