// A client of etcd's v3 JSON gateway: one connection, its calls, and the meaning of its errors.
// https://etcd.io/docs/v3.4/dev-guide/api_grpc_gateway/
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "harness/base/json.h"
#include "targets/common/http_client.h"

namespace cleave {

inline constexpr uint16_t kEtcdClientPort = 2379;
inline constexpr uint16_t kEtcdPeerPort = 2380;

/// Interprets an error reply, according to rpctypes/error.go and v3_server.go of etcd 3.4. Public
/// for its tests.
StoreError EtcdErrorOf(const HttpReply& reply);

/// A key as etcd returns it. An absent key has revision 0 and a null value.
struct EtcdKeyValue {
  std::string key;
  Json value;  // stored as JSON text
  int64_t mod_revision = 0;
  int64_t create_revision = 0;
};

/// The reply to a transaction: which branch was executed, and what each range in it found.
struct EtcdTxnReply {
  bool succeeded = false;
  std::vector<EtcdKeyValue> found;  // one for each range over a single key, in order
};

/// A lock that etcd's Lock service has granted.
struct EtcdLock {
  std::string key;       // exists for as long as the lock is held
  int64_t revision = 0;  // the store's revision when the lock was granted
};

/// What the connections to one member of a running etcd share.
struct EtcdLogin {
  TlsContext tls;
  std::string user, password;  // without a user, nobody logs in
  std::string token;           // shared, because etcd checks a password with bcrypt
};

/// The gateway of one node. It takes one call at a time. Every call throws StoreError, or
/// operation_aborted when it is cancelled. A reply that etcd cannot have sent is the error
/// "nonsense", which is not definite.
class EtcdGateway {
 public:
  explicit EtcdGateway(const std::string& address, uint16_t port = kEtcdClientPort,
                       std::optional<std::chrono::milliseconds> timeout = std::nullopt,
                       std::shared_ptr<EtcdLogin> login = nullptr)
      : http_(address, port, timeout, login ? login->tls : nullptr), login_(std::move(login)) {}

  asio::awaitable<EtcdKeyValue> Get(const std::string& key, bool serializable);
  /// All keys with this prefix, in order and without their values.
  asio::awaitable<std::vector<std::string>> Keys(const std::string& prefix, bool serializable);
  asio::awaitable<void> Put(const std::string& key, const Json& value);
  /// Deletes all keys with this prefix, and returns their number.
  asio::awaitable<int64_t> DeleteKeys(const std::string& prefix);
  asio::awaitable<int64_t> PutForRevision(const std::string& key, const Json& value);
  /// Watches a key from this revision on. The gateway then takes no other call than NextEvents.
  asio::awaitable<void> Watch(const std::string& key, int64_t from);
  /// Waits for the watch's next message. Throws EnvironmentError if its revisions were compacted.
  asio::awaitable<std::vector<EtcdKeyValue>> NextEvents();
  /// Sends the requests of a stream, and returns its first message. Only Arrived may follow.
  asio::awaitable<Json> OpenStream(std::string path, std::string requests);
  /// The next line of that stream; the status is 0 if none has arrived.
  asio::awaitable<HttpReply> Arrived() { return http_.NextLine(false); }
  /// `txn` is {"compare": […], "success": […], "failure": […]}, built with the functions below.
  asio::awaitable<EtcdTxnReply> Txn(const Json& txn);
  /// Creates a lease of `ttl` seconds and returns its identifier.
  asio::awaitable<std::string> Grant(int64_t ttl);
  /// Renews a lease. Returns false when it has expired.
  asio::awaitable<bool> KeepAlive(const std::string& lease);
  /// Ends a lease and deletes the keys that are attached to it. Returns false when it had expired.
  asio::awaitable<bool> Revoke(const std::string& lease);
  /// Waits for the lock with this name. The lock is held until its key or the lease is gone.
  asio::awaitable<EtcdLock> Lock(const std::string& name, const std::string& lease);
  /// Removes the member with this peer URL, if there is one.
  asio::awaitable<void> RemoveMember(std::string peer_url);
  /// Does that, and adds a new member that has the same URL and no data.
  asio::awaitable<void> ReplaceMember(std::string peer_url);
  /// Returns the reply of /v3/maintenance/status.
  asio::awaitable<Json> Status();
  /// The term in which this member says that it leads, or nullopt when it does not lead.
  asio::awaitable<std::optional<int64_t>> LeadsInTerm();
  /// Any other call. Returns the body of the reply.
  asio::awaitable<std::string> Post(std::string path, std::string body);
  /// The same for a reply that must have a header.
  asio::awaitable<Json> Call(std::string path, std::string body);

 private:
  /// Gives the next request a token.
  asio::awaitable<void> LogIn();

  HttpClient http_;
  std::shared_ptr<EtcdLogin> login_;
};

/// A field that holds a number as a string; 0 if it is left out. Both throw "nonsense".
int64_t EtcdNumber(const Json& object, const char* name);
std::string EtcdBytes(const Json& base64);

/// These functions build the parts of a transaction.
Json EtcdRange(const std::string& key, bool serializable = false);
Json EtcdPut(const std::string& key, const Json& value);
Json EtcdDelete(const std::string& key);
Json EtcdExists(const std::string& key);
Json EtcdValueIs(const std::string& key, const Json& value);
Json EtcdRevisionIs(const std::string& key, int64_t mod_revision);  // 0: the key is absent

}  // namespace cleave
