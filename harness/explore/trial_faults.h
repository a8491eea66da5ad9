// Chooses the faults and actions of one run, as its kind asks for them.
#pragma once

#include "harness/explore/turns.h"

namespace cleave {

struct TrialFaults {
  TestRequest options;
  double seconds = 0;                          // the time limit that they need
  std::map<std::string, std::string> prefers;  // see FaultSequence
};

struct TrialSoFar {
  const SearchSpace& space;
  ChoiceTurns& turns;
  Random& random;
  double failover;  // seconds; 0: unknown
  double seconds;   // that the run should last
};

TrialFaults ChooseTrialFaults(const TrialSoFar& trial);

/// What a run of kLeadersKind or kSnapshotsKind always has.
TestRequest OptionsOfLeaderStorm(const SearchSpace& space, const std::string& kind);

/// Whether the search may use a move of the target, and the faults that strike it.
bool CanStrikeMoves(const SearchSpace& space);

/// The kinds of run for a store with logs, as far as the search has their workloads and faults.
std::vector<const char*> KindsOfLogs(const SearchSpace& space);

/// The sequence that suits the promise of a store without a leader; "" if none can be played.
std::string SequenceOfAimedWrites(const SearchSpace& space);

}  // namespace cleave
