// How hard a run has looked: "effort" in results.json. It decides no verdict.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "harness/base/json.h"
#include "harness/history/history.h"
#include "harness/history/leaders.h"

namespace cleave {

/// The audit takes the leader "node" away by a "fault", and brings it back.
inline constexpr char kHandoverMark[] = "handover", kHandoverEndedMark[] = "handover-ended";
/// The final reads since the last such event show only the data of the leader "node", whichever
/// node got them. null: the leader is unknown.
inline constexpr char kAnsweredByMark[] = "answered-by";

struct RunEffort {
  uint64_t leader_changes = 0;  // that were seen in the main phase
  uint64_t guessed_changes = 0;  // those of them that rest on a guess from the traffic
  uint64_t restarts = 0;        // of servers, before the final reads
  uint64_t writes = 0;          // that were acknowledged
  uint64_t read_back = 0;       // those of them that a final read has returned
  uint64_t leaders = 0;         // nodes that were named or guessed to lead
  uint64_t nodes = 0;
  uint64_t nodes_read = 0;     // that have themselves answered a final read
  uint64_t read_on_fewer = 0;  // writes of `read_back` that only some of these nodes have returned

  /// Adds the figures of another run.
  void Add(const RunEffort& other);
  /// "4 leader changes", "4 guessed leader changes" or "4 leader changes (1 guessed)"
  std::string WordsOfLeaderChanges() const;
  /// "4 leader changes, 6 restarts, 120 writes read back on 3 of 3 nodes"
  std::string Words() const;
};

/// Nothing if the run did not come to its end, or if its release did not count restarts.
std::optional<RunEffort> EffortOfRun(const History& history, int nodes);

Json ToJson(const RunEffort& effort);
/// Nothing unless it is an object.
std::optional<RunEffort> EffortFromJson(const Json& json);

}  // namespace cleave
