// When a store acknowledged writes, and for how long it did not. Times are nanoseconds.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "checkers/run/asked_time.h"
#include "harness/history/history.h"

namespace cleave {

/// Says which operations of a history are ok and have changed data.
class WriteFilter {
 public:
  explicit WriteFilter(const History& history);
  bool Acknowledged(const Operation& op) const;
  /// Whether the operation shows a store that takes writes. While a lock is held, it cannot show
  /// more than a refusal. But a replica without a quorum can refuse a cas.
  bool Served(size_t operation) const;

 private:
  enum class Kind : uint8_t { kReads, kWrites, kDepends };
  const History& history_;
  std::vector<Kind> kinds_;  // by function
};

struct Outage {
  int64_t length = 0;
  bool unfinished = false;  // it lasted until the clients stopped
  int64_t begin = 0;
  std::string key = {};  // if only some keys were down, the first of them
};

/// The completions of the ok operations of the main phase, and of the refusals of held locks.
class OkTimes {
 public:
  OkTimes(const History& history, bool only_writes);

  bool empty() const { return times_.empty(); }
  /// The last one before `time`, or else the beginning of the main phase.
  int64_t LastBefore(int64_t time) const;
  /// The longest time without one, from `from` to `until`. An outage that is the longest at `until`
  /// and has lasted for half a second is followed to its end. O(completions in between).
  Outage Longest(int64_t from, int64_t until) const;

 private:
  AskedTime asked_;
  std::vector<int64_t> times_;
  int64_t begin_ = INT64_MAX, end_ = INT64_MIN;
};

}  // namespace cleave
