// What list-append transactions say before any graph is built: which transaction appended or read
// which elements, the version order of each key, and the anomalies that are not cycles.
#pragma once

#include <string>
#include <vector>

#include "checkers/checker.h"
#include "checkers/transactions/model_verdict.h"
#include "checkers/transactions/transaction_columns.h"

namespace cleave {

/// One append of one element.
struct Append {
  ValueId element;
  uint32_t transaction;
  uint32_t mop;
  uint32_t position;   // in the key's version order; UINT32_MAX: no read shows it
  uint32_t more : 1;   // whether its transaction appends to the key again
  uint32_t rank : 31;  // how many elements its transaction appended to the key before
};

/// What is known of a key's versions.
struct AppendKey {
  ValueId longest = kNull;  // the longest list that was read; all others must be prefixes of it
  uint32_t longest_reader = UINT32_MAX;
  uint32_t last_reader = UINT32_MAX;        // the reader that was called last
  uint32_t appends_begin = 0, appends = 0;  // into AppendHistory::appends(), by element
  /// Versions have numbers. This is the number of the empty list. The versions that happened follow
  /// it, and one more number stands for the appends that no read shows.
  uint32_t first_version = 0;
  uint32_t versions = 0;    // without the empty list
  bool ambiguous = false;   // disordered, or an element was appended twice: nothing is inferred
  bool disordered = false;  // no order of versions explains what was read
  bool suspect = false;     // something may be wrong, so the key is checked in detail
};

/// What a micro-operation did: read a version, or made one.
struct VersionUse {
  uint32_t write : 1;
  uint32_t version : 31;  // kNoVersion: no read shows the append, or the key is ambiguous
};
constexpr uint32_t kNoVersion = INT32_MAX;

class AppendHistory : public TransactionColumns {
 public:
  /// Throws as TransactionColumns::Take. O(elements of distinct reads + micro-operations).
  AppendHistory(const History& history, const Budget& budget);

  std::vector<AppendKey> keys;

  /// The append of an element. If several transactions appended it, one that did not certainly fail
  /// is preferred. nullptr if there is none. O(log(appends to the key)).
  const Append* Find(uint32_t key, ValueId element) const;
  Append* Find(uint32_t key, ValueId element) {
    return const_cast<Append*>(std::as_const(*this).Find(key, element));
  }
  std::span<Append> AppendsTo(uint32_t key) {
    return std::span(appends_).subspan(keys[key].appends_begin, keys[key].appends);
  }
  std::span<const Append> AppendsTo(uint32_t key) const {
    return std::span(appends_).subspan(keys[key].appends_begin, keys[key].appends);
  }
  std::span<const ValueId> Elements(ValueId list) const {
    if (list == kNull) return {};
    return history.values().Elements(list);
  }
  /// How many elements were appended, and how often lists were read.
  size_t appends() const { return distinct_; }
  size_t reads() const { return reads_; }
  /// Whether a transaction happened: its outcome is ok, or it is info and a read shows an append.
  bool Happened(uint32_t transaction) const { return happened[transaction]; }
  std::vector<bool> happened;
  /// By micro-operation. Until the observations are checked, the version of a read is the number of
  /// elements that it returned.
  Column<VersionUse> uses;
  /// By version: the transaction that made it. UINT32_MAX if there is none, or if no read shows it.
  /// Set when the observations are checked.
  BigVector<uint32_t> writer;

 private:
  void Read(uint32_t transaction, const MicroOp& m);
  void GroupAppends();
  void SortAppends(AppendKey* key);

  BigVector<Append> appends_;  // by key
  size_t distinct_ = 0, reads_ = 0;
};

/// Reports the anomalies that are not cycles, and fixes the version orders. Keys whose lists
/// contradict each other become ambiguous. Throws OverBudget.
void CheckObservations(AppendHistory* appends, ModelVerdict* verdict);

/// Reports the future reads that CheckObservations does not see: another transaction's element
/// follows that of the reader. Such a reader is on a cycle.
void CheckFutureReads(AppendHistory* appends, std::span<const uint32_t> on_cycles,
                      ModelVerdict* verdict);

/// Reports lost updates: a transaction read a list and appended to it behind an append that it had
/// not seen. Each lost update is a cycle of ww and rw on one key. So it is enough to check the
/// transactions `on_cycles`, unless observations are suspect: then all transactions are checked.
/// O(micro-operations of the checked transactions).
void CheckUpdates(const AppendHistory& appends, std::span<const uint32_t> on_cycles,
                  ModelVerdict* verdict);

}  // namespace cleave
