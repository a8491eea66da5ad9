// A store that nobody asks has no downtime. Cleave's clients rest while it hurries the nodes' time
// to wait for missing work.
#pragma once

#include <algorithm>
#include <vector>

#include "harness/history/faster_time.h"

namespace cleave {

class AskedTime {
 public:
  explicit AskedTime(const History& history) : rests_(FasterTime(history).hurried()) {
    // A request that failed meanwhile shows that somebody did ask.
    std::erase_if(rests_, [&history](const FasterSpan& rest) {
      return std::ranges::any_of(history.operations(), [&rest](const Operation& op) {
        return op.outcome != Outcome::kOk && op.call > rest.begin.position &&
               op.call < rest.end.position;
      });
    });
  }

  /// The nanoseconds between two times, without those of the rests.
  int64_t Between(int64_t from, int64_t until) const {
    int64_t time = until - from;
    for (const FasterSpan& rest : rests_) {
      time -=
          std::max<int64_t>(0, std::min(until, rest.end.time) - std::max(from, rest.begin.time));
    }
    return time;
  }

 private:
  std::vector<FasterSpan> rests_;
};

}  // namespace cleave
