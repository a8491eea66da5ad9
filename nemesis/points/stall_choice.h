// Which log line stalls next, and for how long. Nobody knows which line a server writes next. So a
// new kind may stall at once, and the others wait the longer, the more often they have stalled.
#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "harness/base/json.h"

namespace cleave {

using StallCounts = std::map<std::string, int64_t>;  // by kind of line

/// All times are milliseconds. A `timeout` is how long the store takes to miss a silent node.
struct StallChoice {
  /// How often each kind that has stalled in this run passes before it stalls again. Otherwise the
  /// first line of a procedure would hide the others, and a leader's first line would depose it.
  StallCounts Passes() const;
  /// The kinds that the next trap lets pass for a long time, because they have had most stalls of
  /// this run. A line that comes with each request would win every shorter wait.
  std::set<std::string> Yielding() const;
  /// See harness/run/faults/call_traps.h.
  Json Trap(int64_t timeout) const;
  /// Counts a stall, and returns its length. With one seed, the nth stall of a kind always lasts
  /// for the same number of timeouts, whatever came before it.
  int64_t Take(const std::string& kind, int64_t timeout);
  /// A stall has ended on one of so many nodes. Returns how long all nodes now rest, which is
  /// mostly 0. Without such rests, a store that logs much would never serve.
  int64_t RestAfter(int64_t length, int nodes, int64_t timeout);

  std::vector<std::string> lines = {};  // only these stall; empty: all
  uint64_t seed = 0;
  StallCounts earlier = {}, taken = {};
  int64_t unrested = 0;  // the sum of the stalls since the last rest
};

}  // namespace cleave
