// What a fault of a schedule can wait for, instead of a time.
#pragma once

#include <cstdint>
#include <string>

#include "harness/base/json_reader.h"
#include "nemesis/points/aim.h"

namespace cleave {

/// The member "after" of a fault. It names at most one event. Events count from the moment at
/// which the operation before it took effect, or the main phase began.
struct Cue {
  int64_t ok = 0;               // so many operations of clients succeeded
  std::string f;                // of this function; "": of any
  bool new_leader = false;      // another node leads
  std::string log;              // a regular expression: a line of a node's log matches
  bool needs_snapshot = false;  // a node lacks entries that the others have dropped
  std::string action = {};      // a run of this action begins
  CallAim call = {};            // a server has made this system call
  std::string node;             // for all but `new_leader`: this node; "": any
  /// Nanoseconds to wait after that; without an event, after the operation before it took effect.
  int64_t delay = 0;
  /// Only --failovers waits for these, for at most `limit` nanoseconds: see LeaderWatch. The node
  /// that must be replaced has the name "old". Names are chosen anew once the store is steady.
  enum Awaits { kNothing, kReplaced, kSteady } awaits = kNothing;
  int64_t limit = 0;

  bool HasEvent() const {
    return ok > 0 || new_leader || !log.empty() || needs_snapshot || !action.empty() ||
           !call.empty() || awaits != kNothing;
  }
};

/// Throws UsageError for the first mistake.
Cue ReadCue(const JsonReader& in);
Json ToJson(const Cue& cue);

}  // namespace cleave
