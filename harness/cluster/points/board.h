// The memory through which a node and the launcher of its server talk about traps. Neither ever
// waits for the other, and what the launcher has written outlives it.
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>

#include "harness/base/json.h"

namespace cleave {

/// Holds one JSON value, which one process writes and another one reads: a sequence lock.
class BoardSlot {
 public:
  /// Throws std::length_error if the value is too large.
  void Put(const Json& value);
  /// The value, if it is whole and not of version `*seen`. Then updates `*seen`.
  std::optional<Json> Take(uint32_t* seen) const;
  /// Sleeps while the version is `seen`, until Wake, or for `limit` at most.
  void Await(uint32_t seen, std::chrono::milliseconds limit) const;
  void Wake() const;

 private:
  uint32_t version_;  // odd while the text changes
  uint32_t size_;
  char text_[4 << 20];  // only the pages in use take memory
};

/// The name under which CallBoard::points counts the calls at points that it has no room for.
inline constexpr char kUnlistedPoints[] = "unlisted";

struct CallBoard {
  BoardSlot traps;   // {ID: TRAP}, from the node: see harness/run/faults/call_traps.h
  BoardSlot hits;    // {ID: HIT}, from the launcher
  BoardSlot points;  // of this life of the server, from the launcher
  bool only_logs;    // all traps will be at log lines, so other calls need not be held

  /// Maps a file of this size, which is zero at first. Throws std::system_error.
  static CallBoard* Map(int descriptor);
};

}  // namespace cleave
