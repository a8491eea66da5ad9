// Gives the player steps that have neither times nor nodes, and fits each to the store when its
// turn comes. Times are nanoseconds since the run began; `since` is when the step before ended.
#pragma once

#include <deque>

#include "harness/history/event.h"
#include "harness/run/generator.h"
#include "nemesis/schedules/step.h"

namespace cleave {

using FaultSteps = std::deque<ScheduledFault>;

class StepGuide {
 public:
  virtual ~StepGuide() = default;
  /// Empty after the last round.
  virtual FaultSteps NextRound(int64_t now) = 0;
  virtual void Take(const Event& event) = 0;
  /// Gives the step's cue its `delay` or its `limit`. Called before each look at it.
  virtual void Pace(ScheduledFault* step, int64_t since, int64_t now) = 0;
  virtual bool Happened(const ScheduledFault& step, int64_t since, int64_t now) = 0;
  /// The operation of the first step, with its nodes. Returns nothing while it must wait.
  virtual std::optional<Op> Aim(const FaultSteps& steps, int64_t since, int64_t now) = 0;
  /// A step without an operation is over, and may add steps to the `rest` of the round.
  virtual void Waited(ScheduledFault step, bool happened, int64_t time, FaultSteps* rest) = 0;
  virtual void Completed(const ScheduledFault& step, const Event& end, const FaultSteps& rest) = 0;
  /// How soon to look again.
  virtual int64_t Poll() const = 0;
};

}  // namespace cleave
