// Tells why the nodes are not ready yet, long before the test gives up on them.
#pragma once

#include <string>

#include "harness/run/generator.h"
#include "harness/run/target.h"

namespace cleave {

class StartNotice {
 public:
  /// Returns what a failing probe says, if that is new and it is time to tell; otherwise "".
  /// `now` is in nanoseconds since the test began.
  std::string Take(const Cluster& cluster, const Target& target, int64_t now) {
    if (now < next_) return "";
    for (const auto& node : cluster.nodes()) {
      const std::string why = target.WhyNotReady(*node);
      if (why.empty()) continue;
      if (why == told_) break;
      told_ = why;
      next_ = 2 * now;
      return "still waiting for " + node->name() + ": " + why;
    }
    return "";
  }

 private:
  int64_t next_ = 5 * kSecond;
  std::string told_;
};

}  // namespace cleave
