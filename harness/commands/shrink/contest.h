// Decides which scenario fails often enough, with as few runs as possible. One run proves little,
// so each gets a sequential probability ratio test. All runs of a scenario count, whenever they
// were made.
#pragma once

#include <cmath>
#include <map>

#include "harness/commands/shrink/tolerance.h"
#include "harness/commands/shrink/trials.h"

namespace cleave {

struct FailureTally {
  int failed = 0, runs = 0;
  double seconds = 0;  // see TrialResult

  /// Cautious: 1 of 1 is less than 7 of 10.
  double rate() const { return failed / (runs + 1.0); }
  /// For how long the scenario must run to fail once, on average.
  double TimeToFail() const { return failed > 0 ? seconds / failed : HUGE_VAL; }
  void Add(const TrialResult& result);
};

/// Tells a failure rate of `good` from one of `bad`. `evidence` is the natural logarithm of the
/// likelihood ratio at which a scenario passes, and `doubt` that at which it is out.
struct Hurdle {
  double good = 0, bad = 0, evidence = 0, doubt = 0;
  int least_runs = 2;  // before it is out, because even a good scenario misses now and then

  double Score(const FailureTally& tally) const;
  bool Rejects(const FailureTally& tally) const;
};

class Contest {
 public:
  struct Entry {
    Scenario scenario;
    bool allowed = false;
    FailureTally tally = {};
  };

  Contest(Trials& trials, Tolerance tolerance, size_t jobs)
      : trials_(trials), tolerance_(std::move(tolerance)), jobs_(jobs) {}

  /// Returns a candidate that passes, and prefers early ones. Nothing if none does in time.
  std::optional<Scenario> Winner(const std::vector<Scenario>& candidates, const Hurdle& hurdle,
                                 double deadline);
  /// Gives each candidate two runs, and a third if it can still win. Returns the one with the most
  /// failures per second, which must have failed twice.
  std::optional<Scenario> Fastest(const std::vector<Scenario>& candidates, double deadline);
  /// Gives each candidate one more run.
  void Sample(const std::vector<Scenario>& candidates, double deadline);

  FailureTally TallyOf(const Scenario& scenario) { return EntryOf(scenario).tally; }
  /// Those that have failed, the most frequent first.
  std::vector<Scenario> Failing() const;
  /// Seconds for so many runs.
  double Cost(const Scenario& scenario, size_t runs) const;
  /// Whether a candidate was left undecided for lack of time.
  bool hurried() const { return hurried_; }

 private:
  Entry& EntryOf(const Scenario& scenario);
  std::vector<Entry*> Admit(const std::vector<Scenario>& candidates);
  void DropLate(double deadline, std::vector<Entry*>* entries);
  void RunBatch(const std::vector<Entry*>& batch, double deadline);

  Trials& trials_;
  Tolerance tolerance_;
  size_t jobs_;
  std::map<std::string, Entry> entries_;
  std::vector<double> overheads_;  // seconds by which each batch outlasted its main phase, sorted
  bool hurried_ = false;
};

}  // namespace cleave
