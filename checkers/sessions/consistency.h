// Consistency levels below linearizability, for registers and key-value stores whose written values
// are unique. They say what a session (a process) may rely on, whatever the order in real time was.
#pragma once

#include <optional>
#include <span>
#include <string_view>

#include "checkers/budget.h"
#include "checkers/checker.h"

namespace cleave {

class TransactionColumns;
struct IsolationHistory;

enum class ConsistencyLevel : uint8_t {
  kSequential,      // one order of all operations keeps the order of each session (Lamport 1979)
  kCausal,          // one order of writes respects causality, and every read follows it
  kPram,            // every session sees the writes of each other session in their order
  kReadYourWrites,  // this and the rest: Terry et al., "Session guarantees", 1994; see README.md
  kMonotonicWrites,
  kWritesFollowReads,
  kMonotonicReads,
};

struct ConsistencyLevelInfo {
  ConsistencyLevel level;
  const char* name;     // "sequential", "read-your-writes", …
  const char* checker;  // "sequential-consistency", …: its row in the table of checkers
  const char* promise;
};

/// Every level comes before those that it implies.
std::span<const ConsistencyLevelInfo> ConsistencyLevels();

/// Exact. The verdict is kUnknown if values repeat, or if time or memory runs out. All keys
/// together are one store. Causal takes O(operations · sessions). Sequential is NP-complete, and so
/// needs a search (transactions/isolation_order.h). Pram needs one for each session, unless the
/// history is sequential. The guarantees take O(operations on the keys that sessions share).
CheckResult CheckConsistency(ConsistencyLevel level, const History& history,
                             const CheckOptions& options);

/// Whether transactions keep the level, if no single read of theirs is wrong. If they do not, adds
/// an anomaly to `result`. Throws OverBudget.
bool KeepsConsistency(const ConsistencyLevelInfo& info, const TransactionColumns& columns,
                      const IsolationHistory& history, const CheckOptions& options,
                      const Budget& budget, CheckResult* result);

/// The names of the levels that hold, without those that others of them imply: sequential, or
/// read-your-writes and monotonic-reads, or none. Nothing if that was not decided in time.
std::optional<std::vector<std::string>> StrongestConsistency(const History& history,
                                                             CheckOptions options,
                                                             const Budget& budget);

}  // namespace cleave
