// The invariants of positions in a replicated log. The run checks each fact as it comes, and the
// judge checks the same facts again from kFactsFile, which has one on each line:
//
//   {"time": 1200000000, "node": "n2", "life": 1, "position": {"applied": 90},
//    "values": {"hash": "5f3a"}, "committed": true, "from": "facts[0]"}, and perhaps a log's "file"
//    and a "group"
//   {"silent": "facts[0]", "why": "got status 404", "owed": true}: it has never told anything
#pragma once

#include <deque>
#include <map>
#include <optional>
#include <string>

#include "harness/verdict/run_checks.h"
#include "targets/described/facts/fact_reader.h"

namespace cleave {

inline constexpr char kFactsFile[] = "facts.jsonl";

struct PositionFact : ToldPosition {
  TermStream stream;
  uint64_t life = 0;  // changes whenever the node's server may have started again
  int64_t time = 0;
};

/// The lines of kFactsFile.
Json ToJson(const PositionFact& fact);
Json ToJson(const FactGap& gap);
PositionFact PositionFactOf(const Json& line);

/// Its memory is bounded, because it forgets the positions that it has known for longest.
class PositionCheck {
 public:
  /// Returns the first anomaly for each kind of position, and for each of its values. Later ones
  /// are only counted, because replicas that differ once mostly go on differing.
  std::optional<Anomaly> Take(const PositionFact& fact);
  void Take(const FactGap& gap);
  CheckResult Result() const;

 private:
  struct Known {
    std::vector<PositionFact> facts;  // the first one with each value at this position
    bool shared = false;  // another node has been there too
  };
  /// One kind of position, such as "applied".
  struct Track {
    std::map<std::string, Known> known;  // by group and position
    std::deque<std::string> ages;        // the same positions, the oldest first
    std::map<TermStream, PositionFact> last;
    uint64_t shared = 0, steps = 0;
    bool determines = false, went_back = false;
    std::map<std::string, bool> differed;  // by the name of a value
  };

  std::optional<Anomaly> Compare(Track& track, const PositionFact& fact);
  std::optional<Anomaly> CompareWith(Track& track, const PositionFact& first,
                                     const PositionFact& fact);
  std::optional<Anomaly> Report(bool* reported, Anomaly anomaly, const PositionFact& first,
                                const PositionFact& second);

  std::map<std::string, Track> tracks_;
  std::deque<PositionFact> recent_;  // for the timeline of a report
  CheckResult result_;
};

std::optional<CheckResult> JudgePositions(const RunFacts& facts);

}  // namespace cleave
