// Runs transactions on stores that cannot run them by themselves but can write several keys on
// condition that no key has changed: read all keys, compute here, write on condition (optimistic
// concurrency control, Kung & Robinson 1981). It also runs them on databases that have
// transactions.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "harness/run/target.h"

namespace cleave {

/// The data types and functions that the clients of all compiled-in targets support.
std::vector<Offer> UsualOffers();
/// The same with deletes of registers, and with the data type "ids".
std::vector<Offer> OffersWithDeletesAndIds();

/// A transaction as a function of the values of its keys.
struct StoreTransaction {
  std::vector<std::string> keys;  // without duplicates
  /// Gets the value of each key, null where the key is absent, and replaces it with the value after
  /// the transaction. When the completion is not kOk (kFail, with its reason), nothing is changed.
  std::function<Completion(std::vector<Json>& values)> run;
};

/// Translates an operation of a data type into a transaction on the store's keys, which are named
/// "<interface>/<key>":
///   "append", "wr"  txn [["append",k,v],["w",k,v],["r",k,null]…]
///   "bank"          read null → {account: balance}; transfer {"from","to","amount"}: kFail
///                   "insufficient" where it would leave less than nothing
///   "g2"            insert [a, null] or [null, b]: kFail "too-late" where the independent key has
///                   either of them already
///   "counter"       add n; read null → the sum, 0 where nothing was added
/// Throws std::invalid_argument for any other function.
StoreTransaction MakeTransaction(const std::string& interface, const Invocation& invocation);

/// A key's value and revision in the store.
struct Version {
  Json value;            // null: absent
  int64_t revision = 0;  // tells whether the key has changed; unused where values are compared
};

class ConditionalStore {
 public:
  virtual ~ConditionalStore() = default;
  /// Reads all keys at one moment.
  virtual asio::awaitable<std::vector<Version>> ReadAll(const std::vector<std::string>& keys) = 0;
  /// Writes the values `after` if all keys are still as they were `before`, and returns nullopt.
  /// Otherwise writes nothing and returns what the keys are now.
  virtual asio::awaitable<std::optional<std::vector<Version>>> Swap(
      const std::vector<std::string>& keys, const std::vector<Version>& before,
      const std::vector<Json>& after) = 0;
};

/// A store with its own transactions, as databases have. One transaction at a time, from Begin to
/// Commit or Rollback.
class TransactionalStore {
 public:
  virtual ~TransactionalStore() = default;
  virtual asio::awaitable<void> Begin() = 0;
  virtual asio::awaitable<Json> Read(std::string key) = 0;  // null: absent
  virtual asio::awaitable<void> Write(std::string key, Json value) = 0;
  virtual asio::awaitable<void> Commit() = 0;
  virtual asio::awaitable<void> Rollback() = 0;
};

/// Runs `transaction` in one transaction of the store: reads each key, computes the new values
/// here, and writes the values that changed. It is tried once, and rolled back when `transaction`
/// refuses. Exceptions of the store pass through and leave the store's transaction open.
/// `transaction` and `store` must outlive the coroutine.
asio::awaitable<Completion> RunInTransaction(const StoreTransaction& transaction,
                                             TransactionalStore& store);

/// Repeats read, compute and conditional write until no other client interferes, at most 8 times.
/// So a contended key leads to definite failures ("conflict") and not to timeouts, whose outcome
/// would be unknown. Errors of the first read are definite, and other exceptions pass through.
/// `transaction` and `store` must outlive the coroutine.
asio::awaitable<Completion> RunTransaction(const StoreTransaction& transaction,
                                           ConditionalStore& store);

}  // namespace cleave
