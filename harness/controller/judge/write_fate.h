// What became of the write that a stale read has missed. Different bugs give the same proof, but
// the reads before and after it tell them apart. No verdict depends on this.
#pragma once

#include <optional>

#include "harness/history/history.h"
#include "harness/history/verdict.h"

namespace cleave {

struct WriteFate {
  enum Kind : uint8_t {
    kNeverSeen,
    kVanished,
    kLackedByNode,  // other nodes show it, or a later write
    kCameBack,      // the read was only behind
    kUntold,        // later writes hide whether it was lost
  };

  Kind kind = kUntold;
  uint32_t write = 0, miss = 0;
  std::optional<uint32_t> seen_before, seen_after;  // reads, before and after `miss`
  uint32_t last_miss = 0;                           // the last read with the result of `miss`
  uint32_t last_sight = 0;  // kLackedByNode: another node's last read, with this or a later write
};

/// Nothing unless the anomaly blames one read of a register for missing one write, or says that
/// such a write was lost. O(operations).
std::optional<WriteFate> FateOfMissedWrite(const History& history, const Anomaly& anomaly);

}  // namespace cleave
