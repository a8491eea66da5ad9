// Makes the choices of one run. In each dimension it takes the value that is furthest behind its
// share, with some chance. So few runs cover all values, and many runs their combinations.
#pragma once

#include "harness/commands/explore/kinds.h"
#include "harness/commands/explore/memory.h"
#include "harness/commands/explore/space.h"

namespace cleave {

/// What the runs of one search have chosen so far. A choice is "DIMENSION=VALUE".
struct ChoiceCounts {
  struct Count {
    int begun = 0, ended = 0, failed = 0;
    int missed = 0;  // runs that did not cover this sequence, or this storm of leaders
    double seconds = 0;
    std::map<std::string, int> by_kind = {};  // the runs that have begun
  };
  const Count& Of(const std::string& choice) const;
  /// Whether a run has played this sequence, is playing it, or has missed it twice.
  bool Tried(const std::string& sequence) const;
  size_t Earlier(const std::string& choice) const;

  /// The runs of the searches that this one continues, and those of each choice.
  size_t earlier_runs = 0;
  std::map<std::string, double> earlier;
  uint64_t first_seed = 0;  // of the search's runs
  Count all;
  std::map<std::string, Count> choices;
  double strain = 0;  // the share of recent runs in which the store answered slowly
  int late_syncs = 0;  // runs that have covered kSignOfLateSync
  int led_runs = 0, leaderless_runs = 0;  // the same for kSignOfLeader and kSignOfNoLeader
};

/// With -1 for `runs`, a run that could not begin gives its turns back.
void CountTrial(const ExploredRun& run, ChoiceCounts* counts, int runs = 1);
/// Follows CountTrial when the run has ended.
void CountOutcome(const NightRun& run, ChoiceCounts* counts);

bool HasUntriedSequence(const SearchSpace& space, const ChoiceCounts& tonight);
/// The part of the time that the runs of this kind have had; 0 before the first run.
double ShareOfKind(const ChoiceCounts& tonight, const std::string& kind);

class ChoiceTurns {
 public:
  using Filter = std::function<bool(const std::string&)>;
  /// Changes the weight of a value. A value with 0 is taken only if there is no other.
  using Weigh = std::function<double(const std::string& value, double weight)>;

  ChoiceTurns(const SearchMemory& memory, const ChoiceCounts& tonight, Random& random)
      : memory_(memory), tonight_(tonight), random_(random) {}

  /// "" if the dimension has no further value that fits. The value of "order" decides the kind.
  std::string Pick(const SearchSpace& space, const std::string& dimension,
                   const Filter& fits = nullptr, const Weigh& weigh = nullptr);
  /// Takes another value only if no listed one is possible.
  std::string PickListed(const SearchSpace& space, const std::string& dimension,
                         InTurn<std::string> listed, const Filter& fits = nullptr);

  /// See kAimAtNamedFault.
  void Aim(const char* choice) { chosen_.push_back(aim_ = choice); }
  const std::string& aim() const { return aim_; }

  const std::vector<std::string>& chosen() const { return chosen_; }
  const ChoiceCounts& tonight() const { return tonight_; }
  const RunKind& kind() const { return *kind_; }
  /// How many runs of this kind have begun before, also in the searches that this one continues.
  size_t RunsOfKind() const;
  bool IsEarly() const;
  const RunLength& Length() const;
  /// The store answers slowly, perhaps because the machine is busy.
  bool IsStrained() const { return tonight_.strain > 0.5; }

 private:
  double TurnsTaken(const std::string& dimension, const ChoiceCounts::Count& count) const;

  const SearchMemory& memory_;
  const ChoiceCounts& tonight_;
  Random& random_;
  const RunKind* kind_ = &RunKindNamed("");
  std::vector<std::string> chosen_;
  std::string aim_;
};

}  // namespace cleave
