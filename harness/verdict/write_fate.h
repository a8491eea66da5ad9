// What became of the write that a stale read has missed. Different bugs give the same proof, but
// the reads before and after it tell them apart. No verdict depends on this.
#pragma once

#include <optional>

#include "harness/history/faults/fault_spans.h"
#include "harness/history/history.h"
#include "harness/history/verdict.h"

namespace cleave {

struct WriteFate {
  enum Kind : uint8_t {
    kNeverSeen,  // a read missed it before any fault could take it
    kNotRead,    // no read looked before the next fault
    kVanished,
    kLackedByNode,  // other nodes show it, or a later write
    kCameBack,      // the read was only behind
    kUntold,        // later writes hide whether it was lost
  };

  /// An earlier write that was still open, and whose value was read before and after this one.
  struct Repeat {
    uint32_t write, first_read;
    bool or_behind = false;  // a read that was merely behind fits as well
  };

  /// What the write has sent, if it is a send to a log.
  struct Record {
    std::string log, value;
    std::optional<int64_t> offset = {};
    std::string successor = {};  // what `miss` has at that offset; "": nothing
  };

  /// The words for a change that a read cannot name by its value.
  struct Change {
    std::string name, read;  // "the add of 7", "listing"
  };

  Kind kind = kUntold;
  uint32_t write = 0, miss = 0;
  std::optional<uint32_t> seen_before = {}, seen_after = {};  // reads, before and after `miss`
  uint32_t last_miss = 0;   // the last read with the result of `miss`
  uint32_t last_sight = 0;  // kLackedByNode: another node's last read, with this or a later write
  std::optional<Repeat> repeat = {};
  std::optional<Record> record = {};
  std::optional<Change> change = {};
};

/// Nothing unless the anomaly shows that a read of a register has missed one write, or says that
/// such a write was lost. O(operations) for each cited operation.
std::optional<WriteFate> FateOfMissedWrite(const History& history, const Anomaly& anomaly,
                                           const std::vector<FaultSpan>& faults);

/// The same for an anomaly whose detail names the call of the "missed" change, and whose last
/// operation is the read. O(operations).
std::optional<WriteFate> FateOfMissedChange(const History& history, const Anomaly& anomaly);

/// The same for a record that a log has lost. O(sent and polled records).
std::optional<WriteFate> FateOfLostRecord(const History& history, const Anomaly& anomaly);

}  // namespace cleave
