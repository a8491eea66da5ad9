// For how long single keys were down while the store served others, as when it has lost a shard.
// Times are nanoseconds.
//
// A key is down from a request that finds it away until the last such request before its next
// service. A client may only have asked a node that was down. So several of these requests must go
// to nodes that have served other keys meanwhile.
#pragma once

#include "checkers/run/write_times.h"

namespace cleave {

class KeyOutages {
 public:
  /// With `only_writes`, a read does not end an outage. O(operations · log(operations)).
  KeyOutages(const History& history, bool only_writes);

  /// The longest one whose first request has failed from `from` to `until`. It counts from `from`
  /// at the earliest. Its length is 0 if there is none. O(outages in between).
  Outage Longest(int64_t from, int64_t until) const;

 private:
  std::vector<std::pair<int64_t, Outage>> outages_;  // by the time of that failure
};

}  // namespace cleave
