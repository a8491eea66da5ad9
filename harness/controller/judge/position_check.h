// The invariants of positions in a replicated log. The run checks each fact as it comes, and the
// judge checks the same facts again from kFactsFile, which has one on each line:
//
//   {"time": 1200000000, "node": "n2", "life": 1, "position": {"applied": 90},
//    "values": {"hash": "5f3a"}, "committed": true}
//   {"silent": "facts[0]", "why": "got status 404", "owed": true}: it has never told anything
#pragma once

#include <deque>
#include <map>
#include <optional>
#include <string>

#include "harness/controller/judge/run_checks.h"

namespace cleave {

inline constexpr char kFactsFile[] = "facts.jsonl";

/// Its memory is bounded, because it forgets the positions that it has known for longest.
class PositionCheck {
 public:
  /// Returns the first anomaly of each name for each kind of position. Later ones are only counted,
  /// because replicas that differ once mostly go on differing.
  std::optional<Anomaly> Take(const Json& fact);
  CheckResult Result() const;

 private:
  struct Known {
    Json fact;            // the first one at this position
    bool shared = false;  // another node has been there too
  };
  /// One kind of position, such as "applied".
  struct Track {
    std::map<std::string, Known> known;  // by position
    std::deque<std::string> ages;        // the same positions, the oldest first
    std::map<std::string, Json> last;    // by node
    uint64_t shared = 0, steps = 0;
    bool determines = false, differed = false, went_back = false;
  };

  std::optional<Anomaly> Compare(Track& track, const Json& fact);
  std::optional<Anomaly> Report(bool* reported, Anomaly anomaly, const Json& first,
                                const Json& second);

  std::map<std::string, Track> tracks_;
  std::deque<Json> recent_;  // for the timeline of a report
  CheckResult result_;
};

std::optional<CheckResult> JudgePositions(const RunFacts& facts);

}  // namespace cleave
