// When the store or a node answered, in nanoseconds of the history's clock.
#pragma once

#include <cstdint>
#include <vector>

#include "checkers/run/asked_time.h"
#include "harness/history/history.h"
#include "harness/history/service.h"

namespace cleave {

/// A moment that did not come in this run.
inline constexpr int64_t kNotInTheRun = INT64_MAX;

struct Silence {
  int64_t begin = 0, length = 0;
};

/// The completions of one node, or of all. Call Sort when all are added, and before anything else.
/// It keeps 8 bytes for each, and looks the rest up in the history, because runs can be long.
class ServiceTimes {
 public:
  /// Node 0 stands for all nodes. `block` answers share an entry of the index.
  ServiceTimes(const History& history, uint16_t node, size_t block = 256);

  /// Takes each operation of the node that has both times, in the order of the history.
  void Add(size_t operation);
  void Sort();

  const std::vector<int64_t>& answers() const { return answers_; }
  size_t errors() const { return errors_.size(); }

  bool ServedBefore(int64_t time) const { return !answers_.empty() && answers_[0] < time; }
  /// When the first answer came to an operation that was called at `from` or later.
  int64_t FirstAnswerSince(int64_t from) const;
  int64_t FirstErrorSince(int64_t from) const;
  /// The longest time without an answer from `from` to `until`; the first, if several are as long.
  Silence LongestSilence(int64_t from, int64_t until) const;
  /// The share of the time in which answers came. Clients may be slow, so a silence counts only if
  /// it is longer than 0.1 s, and either lasts ten times as long as the others do on average, or
  /// the clients of every node found the store away during it. O(operations · log(silences)).
  double ServedShare(int64_t from, int64_t until) const;

 private:
  /// Answers that follow each other in the history. Their times may be in any order.
  struct Block {
    size_t begin = 0, end = 0;               // indices of operations
    int64_t latest_call = INT64_MIN;         // of this block and all earlier ones
    int64_t earliest_answer = kNotInTheRun;  // of this block and all later ones
  };

  /// When the request of the operation's answer was made.
  int64_t CallOf(size_t operation) const;

  const History* history_;
  AskedTime asked_;
  bool exchanges_;
  uint16_t node_;
  size_t block_;
  std::vector<int64_t> answers_, errors_;  // completions
  std::vector<Block> blocks_;
  std::vector<int64_t> longest_;  // the longest silence inside each `block_` elements of answers_
};

}  // namespace cleave
