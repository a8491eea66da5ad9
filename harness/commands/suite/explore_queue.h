// The runs of a test that explores. They are chosen one by one until its budget ends.
#pragma once

#include <deque>

#include "harness/commands/suite/run_queue.h"
#include "harness/commands/suite/stopwatch.h"

namespace cleave {

/// The options of a run in faster time, with the times that the store needs at the normal rate.
std::vector<std::string> AtNormalRate(std::vector<std::string> words);

class ExploreQueue {
 public:
  /// Goes on where the night's runs of this test have stopped, for `most` seconds at the most.
  ExploreQueue(const Suite& suite, size_t test, double most, const Night* earlier, Night* night);

  /// Repetitions and shrinking come first, and wait until the machine is `idle`. Shrinking also
  /// waits until the search has tried every sequence, for half of the budget at the most.
  std::optional<QueuedRun> Next(bool idle);
  /// A store has been starting for so long.
  void SawStart(double seconds, bool ended);
  /// Completes the run at this place of the night, before it is recorded.
  void Finished(size_t place, bool repeated);
  /// Whether the other runs should be interrupted for a repetition. Without --first, only the first
  /// repetition is urgent, because the interrupted runs are lost.
  bool RepeatIsUrgent() const;
  /// It has found what it was asked for, or the environment keeps failing.
  bool Useless() const;
  /// 0 once it is useless to go on.
  double SecondsLeft() const;

 private:
  void FollowUp(size_t place);
  std::optional<QueuedRun> Shrinking(size_t place) const;

  const SuiteTest& test_;
  const size_t index_;
  Night& night_;
  Stopwatch age_;
  double spent_ = 0, seconds_ = 0;  // before this queue, and for it
  uint64_t seed_ = 0;               // of the next run
  std::deque<size_t> failures_;     // places of runs to repeat or shrink
  double shrink_budget_ = 0;        // seconds, for all findings
  double start_ = 0;  // seconds: of the quickest start, or of the longest while none has ended
  bool has_started_ = false;
  int errors_ = 0, invalid_ = 0;  // runs; errors count only in a row
  bool found_ = false, has_repeated_ = false;
};

}  // namespace cleave
