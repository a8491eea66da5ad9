// What differs between the clients that a description can borrow. Everything that is awaited here
// throws StoreError.
#pragma once

#include <map>
#include <memory>
#include <string>
#include <vector>

#include "targets/described/borrowed/client_url.h"

namespace cleave {

/// The symbol of Prepare's error if the data type needs transactions across shards.
inline constexpr char kAcrossShards[] = "across-shards";

/// What a server has refused.
struct Refusals {
  std::vector<std::string> notes;      // for people
  std::vector<std::string> functions;  // of the run's data type
  std::string promise;  // of the isolation level that it gave instead; "": it gave the right one
  std::string unordered_keys = {};  // why a later row may get a lower automatic key; "": it cannot
  bool across_shards = false;
};

class BorrowedProtocol {
 public:
  virtual ~BorrowedProtocol() = default;
  /// Logs in, and asks something that only a working server answers.
  virtual asio::awaitable<void> Greet(StoreUrl url) = 0;
  /// Makes what clients need in the store. It may be repeated.
  virtual asio::awaitable<void> Prepare(StoreUrl, Refusals*) { co_return; }
  /// From now on uses plainer statements, if there are any. Prepare must follow.
  virtual bool Simplify() { return false; }
  virtual std::unique_ptr<Client> Open(const StoreUrl& url) = 0;
  /// Whether the server has answered with this code of ClientUrl::definite.
  virtual bool HasCode(const StoreError& error, const std::string& code) const = 0;
  /// Completes Target::Access.
  virtual void AddAccess(const StoreUrl&, std::map<std::string, std::string>*) const {}
};

std::shared_ptr<BorrowedProtocol> MakeBorrowedProtocol(const ClientUrl& client,
                                                       const TargetOptions& options);
/// For PostgreSQL and MySQL.
std::shared_ptr<BorrowedProtocol> MakeBorrowedSql(const ClientUrl& client,
                                                  const TargetOptions& options);

}  // namespace cleave
