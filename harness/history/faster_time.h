// When the nodes' time of a run was faster than real time. All times of a history are real ones.
#pragma once

#include <string>
#include <vector>

#include "harness/history/faults/fault_spans.h"

namespace cleave {

/// From here on, the nodes' time has this "rate". It had gained "lead-ms" until then. With
/// "hurries", Cleave has chosen the rate for a wait, and the user has not asked for it.
inline constexpr char kTimeRateMark[] = "time-rate";
/// A parameter of any fault of an application. While the fault is in force, the nodes' time runs
/// faster until so many milliseconds of it have passed.
inline constexpr char kHurryOfFault[] = "hurry-ms";
/// It says whether the rate was "effective", and names the programs that it has left "unreached".
/// A program on each node has "measured-ms" the lead, and Cleave has ended so many "waits".
inline constexpr char kTimeProofMark[] = "time-proof";

/// A stretch in which the rate was above 1. It may have changed meanwhile.
struct FasterSpan {
  FaultMoment begin, end;  // If the run broke off, `end` has no position, and the last known time.
  int64_t gained = 0;      // nanoseconds
};

class FasterTime {
 public:
  explicit FasterTime(const History& history);

  const std::vector<FasterSpan>& spans() const { return spans_; }
  /// The stretches in which Cleave has hurried a wait while no fault was in force. What goes wrong
  /// there may be due to the slower machine that this makes.
  const std::vector<FasterSpan>& hurried() const { return hurried_; }
  /// The nanoseconds of the nodes' time between two times of the history.
  int64_t Between(int64_t from, int64_t until) const;
  /// The same as words: "2 min", or "6 h of the nodes' time".
  std::string Words(int64_t from, int64_t until) const;

 private:
  struct Change {
    int64_t time = 0, lead = 0, rate = 1;
  };
  int64_t LeadAt(int64_t time) const;

  std::vector<Change> changes_;
  std::vector<FasterSpan> spans_, hurried_;
};

/// "6 h of the nodes' time passed in 22 s".
std::string TimePassedWords(int64_t real, int64_t gained);

}  // namespace cleave
