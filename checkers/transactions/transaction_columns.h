// Transactions as columns: one row for each transaction, one for each micro-operation, and keys as
// dense numbers. A single read, write or cas of a register is a transaction of one.
#pragma once

#include <boost/unordered/unordered_flat_map.hpp>
#include <string>
#include <vector>

#include "checkers/budget.h"
#include "harness/history/columns/column.h"
#include "harness/history/history.h"

namespace cleave {

struct MicroOp {
  uint32_t write : 1;  // otherwise a read
  uint32_t key : 31;   // dense, into TransactionColumns::names
  ValueId value;       // what was written or read; a read of kNull found nothing
};

struct Transaction {
  uint32_t operation;   // index into History::operations()
  Outcome outcome;      // kOk also for a single operation that failed, but saw the value
  uint32_t begin, end;  // into TransactionColumns::mops
};

/// Two operations on different independent keys may use the same name for a key. These are
/// different keys, which have nothing to do with each other.
struct KeyName {
  ValueId name;  // kNoValue: the only register of a history without keys
  KeyId independent = kNoKey;
};

/// Packs a key and a value into one word, for hash tables.
constexpr uint64_t PackKeyValue(uint32_t key, ValueId value) { return uint64_t{key} << 32 | value; }

class TransactionColumns {
 public:
  enum class Kind : uint8_t {
    kAppend,    // ["append", key, element], ["r", key, list or null]
    kRegister,  // ["w", key, value], ["r", key, value or null]; also single operations
  };
  /// Whether reads return lists, as they do for Kind::kAppend.
  bool lists() const { return lists_; }
  /// What texts call the transactions: "operations" if the history has single ones.
  std::string noun() const { return single_ ? "operations" : "transactions"; }

  const History& history;
  BigVector<Transaction> transactions;
  Column<MicroOp> mops;
  std::vector<KeyName> names;  // by key
  /// The value before any write; kNoValue if the history never mentions it.
  ValueId initial = kNull;

  std::span<const MicroOp> MopsOf(uint32_t transaction) const {
    const Transaction& t = transactions[transaction];
    return std::span(mops).subspan(t.begin, t.end - t.begin);
  }
  const Operation& OperationOf(uint32_t transaction) const {
    return history.operations()[transactions[transaction].operation];
  }
  /// Counts `steps` of work on a transaction against the budget. Throws OverBudget.
  void Step(uint64_t steps, uint32_t transaction) const;
  /// "process 3's txn [[…]] (event 7)", or "process 3's write x 1 (event 7)".
  std::string NameOf(uint32_t transaction) const;
  /// "key x", or "the register" if it has no name.
  std::string KeyText(uint32_t key) const;

 protected:
  /// Has no transactions yet, but room for the `expected` number.
  TransactionColumns(const History& history, Kind kind, const Budget& budget, size_t expected);
  /// Adds the next operation. Operations must come in call order. Reads of a transaction that did
  /// not return are left out, because they assert nothing. Throws OverBudget, and
  /// std::invalid_argument if the operation is not a transaction of this kind.
  void Take(uint32_t operation);
  uint32_t Key(KeyId independent, ValueId name);

 private:
  void TakeSingle(uint32_t operation);
  [[noreturn]] void Refuse(uint32_t operation, const std::string& why) const;
  uint32_t FindKey(KeyId independent, ValueId name);

  const bool lists_;
  bool single_ = false;
  const ValueId write_word_, read_word_;
  const Budget budget_;
  boost::unordered_flat_map<uint64_t, uint32_t> key_of_name_;  // (independent key, name)
  struct Recent {
    uint64_t name = PackKeyValue(0, kNoValue);  // no key has this name
    uint32_t key = 0;
  };
  Recent recent_[256];  // few keys are in use at a time
};

}  // namespace cleave
