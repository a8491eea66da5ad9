// Decides which sequence comes next, and makes its choices. Every sequence is played once before
// any is repeated: first in the given order, then in random ones. A fault of --nemesis that no
// sequence uses is a background: such faults take turns to last through every other sequence.
// Actions take turns to accompany every sequence that has no action of its own.
#pragma once

#include <set>
#include <span>
#include <string>
#include <vector>

#include "harness/base/random.h"
#include "harness/record/request/test_options.h"
#include "harness/run/target.h"
#include "nemesis/schedules/step_guide.h"
#include "nemesis/sequences/move_faults.h"
#include "nemesis/sequences/role_turns.h"
#include "nemesis/sequences/sequences.h"

namespace cleave {

class SequenceOrder {
 public:
  /// At least one of options.sequences must be playable.
  SequenceOrder(const TestOptions& options, const std::vector<std::string>& avoid,
                std::span<const StoreAction> actions = {}, std::vector<StackRole> roles = {});
  SequenceOrder(const SequenceOrder&) = delete;  // Its turns point into it.

  /// The steps of the next sequence, without choices. They stop all that they start, and wait until
  /// the store serves. Empty after the last round.
  FaultSteps Next();
  /// The name of that sequence, and its round, from 1.
  const std::string& name() const { return Last().sequence->name; }
  size_t round() const { return (played_ + sequences_.size() - 1) / sequences_.size(); }
  /// In a stack, the role that it is about.
  const RoleTurn& turn() const { return Last().turn; }

 private:
  struct Played {
    const FaultSequence* sequence;
    RoleTurn turn;
  };

  const Played& Last() const { return sequences_[(played_ - 1) % sequences_.size()]; }
  void AddOnce(const Played& played, FaultSteps* steps);
  /// Surrounds the steps with the action whose turn it is.
  void AddAction(FaultSteps* steps);

  SequenceLimits limits_;
  size_t rounds_;
  Random random_;
  std::vector<Played> sequences_;
  std::vector<std::string> backgrounds_;
  FaultSteps actions_;              // their starts, the next one first
  std::set<std::string> unused_;    // faults; a run without one of them would be vacuous
  std::vector<std::string> moves_;  // the actions that move shards
  const MoveTour tour_;
  uint64_t next_turn_ = 0;  // of the tour
  size_t played_ = 0;
};

}  // namespace cleave
