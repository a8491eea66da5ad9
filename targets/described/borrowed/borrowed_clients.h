// The clients of a described store that borrows them. Before the first operation, each function of
// the run's data type is tried on a key that no workload uses.
#pragma once

#include <chrono>
#include <map>
#include <memory>
#include <string>

#include "targets/described/borrowed/protocol.h"

namespace cleave {

/// The key of Target::Description that says what the server has refused, if the run must do
/// without it: {"functions": ["cas"], "promise": "snapshot-isolation"}. See Refusals.
inline constexpr const char* kRefusedByServer = "refused_by_server";
/// The key that says why automatic keys, the timestamps of `monotonic`, need not rise.
inline constexpr const char* kUnorderedKeys = "unordered_keys";

class BorrowedClients {
 public:
  BorrowedClients(const ClientUrl& client, const TargetOptions& options, std::vector<Offer> offers);

  /// `values` are the placeholders of a node. No node is ready before the trial has passed on one.
  /// Throws if the server refuses the tables.
  asio::awaitable<bool> Ready(Placeholders values, std::chrono::milliseconds limit);
  std::string WhyNotReady(const Node& node) const;
  std::unique_ptr<Client> Open(const Placeholders& values) const;
  void AddAccess(const Placeholders& values, std::map<std::string, std::string>* access) const;
  const std::vector<std::string>& notes() const { return refusals_.notes; }
  const Refusals& refusals() const { return refusals_; }
  /// See kRefusedByServer.
  Json WithRefusals(Json description) const;

 private:
  struct LastProbe {
    std::string failure;
    std::chrono::steady_clock::time_point next_trial;
  };

  /// An error that the file lists as definite is an answer.
  asio::awaitable<void> Greet(StoreUrl url);
  asio::awaitable<void> Try(StoreUrl url);
  asio::awaitable<void> TryFunctions(StoreUrl url, Refusals* refusals) const;

  const ClientUrl client_;
  const std::shared_ptr<BorrowedProtocol> protocol_;
  Offer offer_;                            // without functions if the workload has its own client
  std::map<std::string, LastProbe> last_;  // by node
  Refusals refusals_;
  bool trying_ = false, tried_ = false;
};

}  // namespace cleave
