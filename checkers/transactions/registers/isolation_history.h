// Transactions as isolation levels see them: which transaction read whose version of a key, which
// keys it wrote, and what is known of the order of versions. Registers and lists share this form,
// so that each level is decided in one place.
#pragma once

#include <cstdint>
#include <span>
#include <vector>

#include "checkers/transactions/lists/append_history.h"
#include "checkers/transactions/registers/register_history.h"

namespace cleave {

/// A read of what another transaction wrote.
struct ExternalRead {
  uint32_t key;
  uint32_t writer;  // IsolationHistory::kInitial: the key as it was at first
};

struct IsolationTransaction {
  uint32_t transaction = UINT32_MAX;  // index into TransactionColumns::transactions
  /// Sessions are numbered from 0. A process is a session, whose transactions follow each other. A
  /// transaction of unknown outcome is the last one of its session, because it may take effect
  /// later: whatever goes on under that process number is another client.
  uint32_t session = 0;
  Position call = 0, ret = 0;  // ret is kNever if the outcome is unknown, but a read shows a write
  uint32_t reads_begin = 0, reads_end = 0, writes_begin = 0, writes_end = 0;
};

/// What is assumed of the order of a key's versions, by Elle's options for registers. A transaction
/// meets the versions that it reads from others, in the order of its program, and then the version
/// that it writes.
struct KeyAssumptions {
  /// A transaction that reads a version and writes the key writes a later version.
  bool wfr = false;
  /// A process never meets an older version than it met before.
  bool sequential = false;
  /// No transaction meets a version older than one that a transaction which returned earlier met.
  bool linearizable = false;

  bool Any() const { return wfr || sequential || linearizable; }
};

struct IsolationHistory {
  /// The transaction that wrote the first version of every key. It precedes all others.
  static constexpr uint32_t kInitial = 0;

  /// kInitial, and behind it the transactions that happened, in call order.
  std::vector<IsolationTransaction> transactions;
  std::vector<ExternalRead> reads;  // in the order of the program, grouped by transaction
  std::vector<uint32_t> writes;     // keys, each once and in order, grouped by transaction
  /// By write: how many of its transaction's `reads` come before the first write of that key. If
  /// this is empty, all do.
  std::vector<uint32_t> reads_before;
  size_t keys = 0, sessions = 0;
  /// If false, calls and returns say nothing about the order between sessions (see
  /// History::real_time).
  bool real_time = true;
  KeyAssumptions assumptions;
  /// By key: writers whose versions follow each other in this order. Lists show such an order,
  /// registers do not. All other writers of the key come after the last of these. A writer is
  /// listed twice if another one appended between two of its appends.
  std::vector<std::vector<uint32_t>> known_order;

  std::span<const ExternalRead> ReadsOf(uint32_t t) const {
    const IsolationTransaction& txn = transactions[t];
    return std::span(reads).subspan(txn.reads_begin, txn.reads_end - txn.reads_begin);
  }
  std::span<const uint32_t> WritesOf(uint32_t t) const {
    const IsolationTransaction& txn = transactions[t];
    return std::span(writes).subspan(txn.writes_begin, txn.writes_end - txn.writes_begin);
  }
  bool Writes(uint32_t t, uint32_t key) const;
  /// How many of ReadsOf(t) come before its first write of the key; all if there is no such write.
  uint32_t ReadsBeforeWrite(uint32_t t, uint32_t key) const;
};

/// The observations of the argument must have been checked (see CheckObservations). A read is left
/// out unless it shows the initial version or a write of another transaction that happened.
/// O(micro-operations).
IsolationHistory MakeIsolationHistory(const AppendHistory& appends);
IsolationHistory MakeIsolationHistory(const RegisterHistory& registers);

/// The entry of known_order for a key whose elements are in the order of `list`.
std::vector<uint32_t> WritersOfList(const AppendHistory& appends, const IsolationHistory& history,
                                    uint32_t key, std::span<const ValueId> list);

}  // namespace cleave
