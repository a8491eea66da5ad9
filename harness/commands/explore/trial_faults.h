// Chooses the faults and actions of one run, as its kind asks for them.
#pragma once

#include "harness/commands/explore/turns.h"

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
  std::string workload;
};

TrialFaults ChooseTrialFaults(const TrialSoFar& trial);

/// Seconds: see sequences.h. A run has the first one until a failover has been measured.
inline constexpr double kFirstBeat = 0.4;
double BeatOfTrial(const TrialSoFar& trial, const std::string& rhythm);

}  // namespace cleave
