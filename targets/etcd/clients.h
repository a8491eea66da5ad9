// Makes the clients of etcd: one kind for each data type of the workloads.
#pragma once

#include <cstdint>
#include <memory>
#include <string>

#include "harness/run/client.h"

namespace cleave {

struct EtcdLogin;
struct EtcdWatches;

/// The open watches of a run, which outlive its clients. They must not outlive the event loop.
std::shared_ptr<EtcdWatches> MakeEtcdWatches();

struct EtcdClientOptions {
  std::string interface;  // "register", "set", "append", "wr", "bank", "g2", "counter", "lock"
  std::string address;    // of the client's node
  uint16_t port = 2379;
  /// Each read is answered by the node alone, from its own state, without asking a majority.
  bool serializable = false;
  /// For "lock": a lease expires after this many seconds without a renewal.
  int lease = 60;
  std::shared_ptr<EtcdLogin> login = nullptr;
  std::string prefix = {};  // of every key
  std::shared_ptr<EtcdWatches> watches = nullptr;  // for "mvcc"
};

/// Throws std::invalid_argument for any other data type.
std::unique_ptr<Client> MakeEtcdClient(const EtcdClientOptions& options);

std::unique_ptr<Client> MakeEtcdMvccClient(const EtcdClientOptions& options);
std::unique_ptr<Client> MakeEtcdWatchClient(const EtcdClientOptions& options);

/// Functions:
///   acquire  returns the fencing token
///   release  returns null, or "expired" when the lease had expired
///   commit   writes the token and releases the lock in one transaction, if the lock's key still
///            exists; otherwise it is kFail "lock-lost"
/// The lease is renewed in the background. A holder whose lease could not be renewed continues, as
/// the command of `etcdctl lock NAME COMMAND` does.
std::unique_ptr<Client> MakeEtcdLockClient(const EtcdClientOptions& options);

}  // namespace cleave
