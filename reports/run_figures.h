// The figures by which a run is judged at a glance and compared with others. They come from
// results.json alone: the checkers have measured everything.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "harness/record/results.h"

namespace cleave {

/// What a fault did when it struck once. Times are in milliseconds.
struct StrikeFigures {
  double unserved = 0;   // the longest time without an answer, until all was well again
  double recovery = -1;  // from its end until every node had answered again; -1: not in this run
  bool alone = true;     // no other fault was in force at the same time
  double unwritten = -1;  // the longest time without an acknowledged write; -1: not measured
};

/// How long answers took, in milliseconds: a value for each run that has any.
struct LatencyFigures {
  std::vector<double> median, slowest;  // the slowest: the 99th percentile
};

/// All strikes of one kind of fault.
struct FaultFigures {
  std::string fault;
  std::vector<StrikeFigures> strikes;
  LatencyFigures latency;

  /// Whether another fault was ever in force too, so that it may have caused a figure.
  bool overlapped() const;
  std::vector<double> Unserved() const;
  std::vector<double> Unwritten() const;
  std::vector<double> Recovery() const;  // without those that the run did not show
};

/// One run, or several of the same kind.
struct RunFigures {
  size_t runs = 0, passed = 0;
  std::map<std::string, size_t> verdicts, levels;  // how many runs have each; "" is an unknown one
  std::map<std::string, uint64_t> anomalies;       // by name
  uint64_t acknowledged = 0;                       // elements, if the checker counted lost ones
  std::vector<double> answers_per_second, served_share;  // a value for each run
  LatencyFigures latency;                                // without faults
  std::vector<FaultFigures> faults;                      // in the order in which they first struck
  /// Of each failover: the milliseconds without writes, and the lost writes if they were counted.
  std::vector<double> failover_times = {}, failover_losses = {};
  std::vector<double> longest_downtime = {};  // milliseconds, for each run
  std::string timers = {};                    // see ChangedTimersNote

  void Add(const RunFigures& more);
  const FaultFigures* Find(const std::string& fault) const;
};

/// The data of the checks may have any structure. What is missing there is missing here.
RunFigures FiguresOf(const Judgement& results);

/// The median of values of runs or strikes, of which there must be one at least.
double MedianOf(std::vector<double> values);

// The figures in words for everybody, as plain text.

/// Two digits: "0.4 ms", "41 ms", "0.82 s", "12 s", "3 min".
std::string ShortTime(double milliseconds);
/// "99.9 %". Only a whole is 100 %.
std::string Percent(double share);
/// "linearizable"; "linearizable in 9 of 10, sequential in 1"; "–" if nobody knows.
std::string LevelWords(const RunFigures& figures);
/// What was lost or wrong: "nothing", "12 of 340 acknowledged elements lost, 3 × stale-read".
std::string WrongWords(const RunFigures& figures);
/// "valid"; "invalid in 3 of 10, valid in 7".
std::string VerdictWords(const RunFigures& figures);

}  // namespace cleave
