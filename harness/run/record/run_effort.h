// How hard a run has looked: "effort" in results.json. It decides no verdict.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "harness/base/json.h"
#include "harness/history/history.h"

namespace cleave {

/// The history has this event, with {"node": NAME}, when Cleave's guess of the leader changes.
inline constexpr char kGuessedLeaderMark[] = "guessed-leader";

struct RunEffort {
  uint64_t leader_changes = 0;  // that were seen in the main phase
  uint64_t restarts = 0;        // of servers, before the final reads
  uint64_t writes = 0;          // that were acknowledged
  uint64_t read_back = 0;       // those of them that a final read has returned
  uint64_t nodes = 0;
  uint64_t nodes_read = 0;  // that have answered a final read

  /// Adds the figures of another run.
  void Add(const RunEffort& other);
  /// "4 leader changes, 6 restarts, 120 writes read back on 3 of 3 nodes"
  std::string Words() const;
};

/// Nothing if the run did not come to its end, or if its release did not count restarts.
std::optional<RunEffort> EffortOfRun(const History& history, int nodes);

Json ToJson(const RunEffort& effort);
/// Nothing unless it is an object.
std::optional<RunEffort> EffortFromJson(const Json& json);

}  // namespace cleave
