// Makes long histories of ordinary shapes that the checkers' fast paths do not like: blind writes,
// few hot keys, keys that never retire, repeated values, many clients and many timeouts. Each comes
// from a store that is right, unless the shape plants one wrong read.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "harness/history/history.h"
#include "harness/history/verdict.h"

namespace cleave {

struct AwkwardShape {
  enum class Store : uint8_t {
    kRegisters,     // read, write and cas; a failed cas says only that it was a mismatch
    kTransactions,  // up to three reads and blind writes of registers
    kLists,         // up to three appends, and rarely a read
    kCounter,
    kSet,
    kList,
    kQueue,
    kStack,
    kPriorityQueue,
    kIds,
    kLock,
    kString,
  };
  std::string checker;
  Store store;
  uint32_t keys = 1, clients = 10;
  uint32_t values = 0;              // how many different ones; 0: each is new
  uint32_t timeouts_per_mille = 0;  // half of these operations take effect
  bool stale_read = false;          // near the end, a read returns the initial value
  std::string level = "strict-serializable";

  /// Such as "rw-register/prefix/keys:5/timeouts:10".
  std::string Name() const;
  History Make(int64_t operations) const;
  Verdict Judge(const History& history) const;
  Verdict Expected() const { return stale_read ? Verdict::kInvalid : Verdict::kValid; }
};

std::vector<AwkwardShape> AwkwardShapes();

}  // namespace cleave
