// The final reads that the workload has made, so that the run can repeat them on other nodes.
#pragma once

#include <map>
#include <set>

#include "harness/run/run_part.h"

namespace cleave {

class FinalCalls {
 public:
  /// Takes every event of a client.
  void Take(const Event& event, const Node& asked, RunPhase phase);

  /// Those that can show a loss, each once. They begin with the newest keys, and go on with a
  /// sample of all ages. So only the first ones are kept if they are many.
  const std::vector<Op>& reads() const { return reads_; }
  std::vector<Op> UnreadOn(const Node& node) const;
  /// Whether the final phase has had no other calls.
  bool only_reads() const { return only_reads_; }
  int64_t slowest_read() const { return slowest_read_; }  // nanoseconds

 private:
  struct Call {
    size_t place = 0;  // in `reads_`
    int64_t time = 0;
  };

  std::map<int32_t, Call> open_;  // by process
  std::vector<Op> reads_;
  std::map<std::string, size_t> places_;
  std::set<std::pair<const Node*, size_t>> answered_;
  std::set<std::string> stored_;  // keys whose only write was acknowledged or read
  int64_t slowest_read_ = 0;
  bool only_reads_ = true;
};

}  // namespace cleave
