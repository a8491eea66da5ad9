// The pace of a run's faults: see trial_faults.h.
#include <algorithm>

#include "harness/commands/explore/trial_faults.h"
#include "harness/history/convergence.h"

namespace cleave {

double BeatOfTrial(const TrialSoFar& trial, const std::string& rhythm) {
  constexpr double kShortestBeat = 0.2, kBeatOfRoles = 0.5;
  const std::string& kind = trial.turns.kind().name;
  double beat = trial.failover > 0 ? std::max(kShortestBeat, trial.failover) : kFirstBeat;
  // Without failovers, only the target can say how long its nodes take to notice a fault.
  if (const TargetInfo& target = *trial.space.base().target; target.traits.leader.none) {
    beat = std::max(beat, static_cast<double>(target.nemesis_interval) / 1e9 / 10);
  }
  beat *= rhythm == "slow" ? 4 : rhythm == "fast" ? 0.5 : 1;
  // Without a leader, a fault must last until conflicts have piled up.
  if (OnlyConverges(trial.space.base().options.consistency)) {
    beat = std::max(beat, kind == kWrittenKind ? kFirstBeat : 1);
  }
  // The failover of one store says nothing about the pace of an application.
  if (const TargetInfo& target = *trial.space.base().target; !target.stack.empty()) {
    beat = std::max(kBeatOfRoles, static_cast<double>(target.nemesis_interval) / 1e9 / 10);
  }
  return beat;
}

}  // namespace cleave
