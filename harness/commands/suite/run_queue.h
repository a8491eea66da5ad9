// The order of a night's runs, and how long the rest of them will take.
#pragma once

#include <deque>
#include <optional>
#include <vector>

#include "harness/commands/suite/suite.h"

namespace cleave {

struct QueuedRun {
  size_t test = 0;
  uint64_t seed = 0;
  std::optional<size_t> repeats;  // the place in Night::runs of the run that it repeats alone
  ExploredRun explored = {};
  double shrink = 0;         // seconds in which it shrinks that run, in place of repeating it
  bool seen_enough = false;  // the search has kept the servers' data of many failures
  std::string anomaly = {};  // the kind that it shrinks
  size_t number = 0;         // see SeenAnomaly
  int shrink_jobs = 1;
  bool slows_down = false;  // It repeats a run of faster time at the normal rate, beside others.
  std::optional<double> search_seconds = {};  // see RunOrder
};

/// Every test gets its first seed before any gets its second, so a budget cuts seeds, not tests.
class RunQueue {
 public:
  /// Holds the runs of the night's shard that have not finished.
  RunQueue(const Suite& suite, const Night& night);

  /// The next run. Drops those that would take more than `seconds_left`. Returns nothing if no run
  /// is left, or if the next must run alone and the machine is not `idle`.
  std::optional<QueuedRun> Next(double seconds_left, bool idle);
  /// Learns how long the test takes, and queues a repetition if the run needs one.
  void Finished(size_t test, const NightRun& run, size_t place);
  /// Drops the further seeds of the hunts that are over.
  void EndHunts(const Night& night);

  /// Seconds for one run of a test, and for all that wait.
  double Estimate(size_t test) const { return tests_[test].mean; }
  double WorkLeft() const;
  size_t planned() const { return planned_; }

 private:
  struct Pace {
    double mean = 0, measured = 0, waiting = 0;
  };
  std::vector<Pace> tests_;
  std::deque<QueuedRun> waiting_;
  size_t planned_ = 0;
};

}  // namespace cleave
