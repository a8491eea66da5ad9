// What transactions over registers say before any order is looked for: which transaction wrote or
// read which value, and the anomalies that need no graph.
#pragma once

#include <boost/unordered/unordered_flat_map.hpp>
#include <map>
#include <vector>

#include "checkers/checker.h"
#include "checkers/object/model.h"
#include "checkers/transactions/consistency_models.h"
#include "checkers/transactions/transaction_columns.h"

namespace cleave {

/// Each value of a key must be written only once; writes that certainly failed do not count. If a
/// value was written twice, nothing is inferred from the key.
class RegisterHistory : public TransactionColumns {
 public:
  struct Write {
    uint32_t transaction, mop;
  };
  /// `initial` is the value before any write, as JSON text. Throws what TransactionColumns::Take
  /// throws.
  RegisterHistory(const History& history, const Budget& budget,
                  const std::string& initial = "null");
  /// The operations of a multi-register. Transaction i is operation i of the object.
  RegisterHistory(const ObjectHistory& object, ValueId first, const Budget& budget);

  /// The write of a value. If there are several, one that did not certainly fail is preferred.
  /// nullptr if there is none.
  const Write* Find(uint32_t key, ValueId value) const;
  /// Whether a transaction happened: ok, or of unknown outcome and one of its writes was read.
  bool Happened(uint32_t transaction) const { return happened_[transaction]; }
  /// By key: whether a value was written twice, or the initial one was written.
  const std::vector<bool>& ambiguous() const { return ambiguous_; }
  /// Says why an ambiguous key makes a verdict unknown; "" if there is none.
  std::string Ambiguity() const;
  size_t writes() const { return writes_.size(); }

 private:
  void IndexWrites();
  void AddWrite(uint32_t transaction, uint32_t mop);
  void FindHappened();
  uint32_t PlaceOf(uint32_t key, ValueId value) const;

  Column<Write> writes_;  // one for each key and value
  /// Where a write is in writes_, for the first key with its value. A read mostly follows its write
  /// soon, so this table is in the cache where a hash table is not. Empty if it would be sparse.
  BigVector<uint32_t> by_value_;
  boost::unordered_flat_map<uint64_t, uint32_t> by_key_and_value_;  // all others
  std::vector<bool> happened_, ambiguous_;
};

/// Which anomalies of single reads count as violations, and which ones were found.
struct ObservedAnomalies {
  NameSet forbidden;
  /// Whether two reads of a transaction that differ are reported as internal. The levels that
  /// forbid them find them too, and explain them better.
  bool compare_reads = false;
  NameSet found;
  std::map<std::string, uint64_t> allowed;
};

/// Reports the anomalies that are not cycles: G1a, G1b, future-read, internal and unwritten.
/// Returns false if it found a forbidden one. Without `observed`, all are forbidden.
bool CheckObservations(const RegisterHistory& registers, const CheckOptions& options,
                       CheckResult* result, ObservedAnomalies* observed = nullptr);

}  // namespace cleave
