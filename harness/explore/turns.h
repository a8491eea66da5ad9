// Makes the choices of one run. In each dimension it takes the value that is furthest behind its
// share, with some chance. So few runs cover all values, and many runs their combinations.
#pragma once

#include "harness/explore/kinds.h"
#include "harness/explore/memory.h"
#include "harness/explore/space.h"

namespace cleave {

/// How often each "DIMENSION=VALUE" was chosen, and what the turns need beside that.
using ChoiceCounts = std::map<std::string, double>;

/// A sequence counts half if the workload can hide a lost write.
void CountTrial(const ExploredRun& run, ChoiceCounts* counts);
/// Undoes CountTrial for a run that could not begin, so that its choices keep their turns.
void ForgetTrial(const ExploredRun& run, ChoiceCounts* counts);
/// Follows CountTrial when the run has ended. The kinds of run share the time, not the runs.
void CountTrialTime(const NightRun& run, ChoiceCounts* counts);

/// Whether the space has a sequence that no run of tonight has played, or is playing.
bool HasUntriedSequence(const SearchSpace& space, const ChoiceCounts& tonight);

class ChoiceTurns {
 public:
  using Filter = std::function<bool(const std::string&)>;
  /// Changes the weight of a value; 0 leaves it out.
  using Weigh = std::function<double(const std::string& value, double weight)>;

  ChoiceTurns(const SearchSpace& space, const SearchMemory& memory, const ChoiceCounts& tonight,
              Random& random);

  /// "" if the dimension has no further value that fits. The value of "order" decides the kind.
  std::string Pick(const SearchSpace& space, const std::string& dimension,
                   const Filter& fits = nullptr, const Weigh& weigh = nullptr);

  /// Runs on a single node take turns among themselves from here on.
  void TakeSingleNode();

  const std::vector<std::string>& chosen() const { return chosen_; }
  const RunKind& kind() const { return *kind_; }
  /// See OpeningWeights.
  bool opening() const { return opening_; }
  /// Whether this run plays only sequences that are untried, as cheaply as it can.
  bool surveys() const { return untried_ && kind_->name == kWrittenKind; }
  /// Whether a run of tonight has made this choice: "fault=delay".
  bool Had(const std::string& choice) const { return tonight_.contains(choice); }
  bool Tried(const std::string& sequence) const;

 private:
  double WeightOf(const std::string& choice, double usual) const;
  double Turn(const std::string& choice, double weight, bool favour_new);

  const SearchMemory& memory_;
  const ChoiceCounts& tonight_;
  Random& random_;
  const RunKind* kind_ = &RunKindNamed("");
  const bool opening_, untried_;
  std::vector<std::string> chosen_;
};

}  // namespace cleave
