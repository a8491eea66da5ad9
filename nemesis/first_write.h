// Holds the first fault back until the store has acknowledged a write. An earlier fault would meet
// no data that it could damage. Then it waits until each node has been asked for some writes, which
// shows whether only a leader serves: see harness/run/live/service_survey.h.
#pragma once

#include <map>
#include <set>
#include <string>

#include "harness/history/event.h"

namespace cleave {

class FirstWrite {
 public:
  /// Faults wait for `recovery_time` nanoseconds at most, and for a minute if that is 0 or longer.
  /// `nodes` have clients.
  explicit FirstWrite(int64_t recovery_time, size_t nodes = 1);

  /// Takes every event of the run. Their times are the clock.
  void Take(const Event& event);
  bool FaultsMayBegin() const { return over_; }

 private:
  bool HasAskedEveryNode(const Event& event, bool writes);

  const int64_t patience_;
  const size_t nodes_;
  int64_t begin_ = -1, written_ = -1;  // the first event, and the first ok write
  std::map<std::string, int> asked_;   // writes since then, by node
  size_t completions_ = 0;             // since then
  std::set<int32_t> writing_;  // processes
  int64_t only_reads_ = 0;     // ok operations; -1 once a write was called
  bool over_ = false;
};

}  // namespace cleave
