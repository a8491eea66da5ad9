// The tags that a dump of the current table must have. A dump without one of them comes from a
// replica that lags, or shows a loss, and only time tells which.
#pragma once

#include <map>
#include <set>

#include "harness/history/event.h"

namespace cleave::predicates {

class AwaitedTags {
 public:
  /// Dumps may lag for `patience` nanoseconds. With 0, none is ever repeated.
  explicit AwaitedTags(int64_t patience = 0) : patience_(patience) {}

  /// Takes every event of a client.
  void Take(const Event& event);
  /// Whether the last dump has lacked a tag, and the store still has time to show it.
  bool Lags() const { return lags_; }

 private:
  /// A delete takes the log of its row along, so only the tags after the last one are certain.
  struct CellTags {
    std::set<int> tags;
    int deletes = 0, open_deletes = 0;  // One of unknown outcome stays open.
  };
  struct Call {
    int cell = 0, deletes_before = 0;
    bool deletes = false;
    std::map<size_t, int> tags = {};  // by statement
  };

  void TakeCall(const Event& event);
  void TakeDump(const Event& event);

  int64_t patience_, first_lag_ = 0;
  bool lags_ = false;
  std::map<int, CellTags> cells_;
  std::map<int32_t, Call> open_;  // by process
};

}  // namespace cleave::predicates
