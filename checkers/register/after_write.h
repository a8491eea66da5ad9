// Read after write: a read returns a value that had not yet been replaced when the read began.
//
// A write has replaced another one if it was called after that one had returned, and has returned
// itself. So reads may go back and forth between writes that overlap, or whose outcome is unknown.
// This is the weakest regular register for several writers of Shao, Welch, Pierce and Lee
// ("Multiwriter consistency conditions for shared memory registers", 2011): each read, taken
// alone with all writes, is linearizable.
#pragma once

#include <map>
#include <optional>
#include <vector>

#include "checkers/checker.h"
#include "checkers/no_index.h"

namespace cleave {

/// The writes of one register, and what they allow a read to return.
class WritesOfRegister {
 public:
  /// Why no write explains a read.
  struct Breach {
    enum Kind : uint8_t { kUnwritten, kFailedWrite, kFuture, kReplaced };
    Kind kind = kUnwritten;
    uint32_t source = kNone;    // the write of the value; kNone if it is unwritten or initial
    uint32_t replacer = kNone;  // of kReplaced
  };

  WritesOfRegister(const History& history, ValueId initial)
      : ops_(history.operations()), initial_(initial) {}

  /// Takes the writes in call order, with any outcome.
  void Add(uint32_t write, ValueId value);
  /// Call it after the last Add. O(log writes).
  std::optional<Breach> Judge(const Operation& read, ValueId value) const;

 private:
  struct Sources {
    /// Each returns later than the one before, so the last that was called in time is the best.
    std::vector<uint32_t> rising;
    uint32_t failed = kNone;
  };

  std::span<const Operation> ops_;
  ValueId initial_;
  std::map<ValueId, Sources> sources_;
  /// The ok writes, without those that a later one has overtaken. So their returns rise too.
  std::vector<uint32_t> acknowledged_;
};

/// Registers with read, write and delete. A cas counts as a write, whose condition is not judged.
/// The verdict is exact. O(n log n).
CheckResult CheckReadAfterWrite(const History& history, const CheckOptions& options);

}  // namespace cleave
