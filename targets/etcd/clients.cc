// The clients for all data types except locks.
#include "targets/etcd/clients.h"

#include <algorithm>
#include <optional>
#include <stdexcept>
#include <utility>
#include <vector>

#include "targets/common/client_parts.h"
#include "targets/common/transactions.h"
#include "targets/etcd/gateway.h"

namespace cleave {
namespace {

class EtcdClient : public Client {
 public:
  explicit EtcdClient(const EtcdClientOptions& options)
      : etcd_(options.address, options.port, std::nullopt, options.login),
        serializable_(options.serializable),
        prefix_(options.prefix) {}

 protected:
  EtcdGateway etcd_;
  const bool serializable_;
  const std::string prefix_;
};

/// Stores each register under one etcd key, as JSON text.
class RegisterClient : public EtcdClient {
 public:
  using EtcdClient::EtcdClient;

  asio::awaitable<Completion> Invoke(const Invocation& invocation) override {
    const std::string key = prefix_ + StoreKey("register", invocation.key);
    if (invocation.f == "read") {
      EtcdKeyValue found = co_await etcd_.Get(key, serializable_);
      co_return Succeeded(std::move(found.value));
    }
    if (invocation.f == "write") {
      co_await etcd_.Put(key, invocation.value);
      co_return Succeeded(nullptr);
    }
    if (invocation.f == "delete") {
      Json txn = Json::object();
      txn["success"].push_back(EtcdDelete(key));
      co_await etcd_.Txn(txn);
      co_return Succeeded(nullptr);
    }
    if (invocation.f != "cas") ThrowUnknownFunction("register", invocation.f);
    co_return co_await Cas(key, invocation.value.at(0), invocation.value.at(1));
  }

 private:
  asio::awaitable<Completion> Cas(const std::string& key, const Json& from, const Json& to) {
    Json txn = Json::object();
    txn["compare"].push_back(from.is_null() ? EtcdRevisionIs(key, 0) : EtcdValueIs(key, from));
    txn["success"].push_back(EtcdPut(key, to));
    txn["failure"].push_back(EtcdRange(key));
    const EtcdTxnReply reply = co_await etcd_.Txn(txn);
    if (reply.succeeded) co_return Succeeded(nullptr);
    if (reply.found.size() != 1) {
      throw StoreError("nonsense", "a failed comparison without the range that was asked for");
    }
    co_return Mismatch(reply.found[0].value);
  }
};

/// An identifier is the revision of a put.
class EtcdIdClient : public EtcdClient {
 public:
  using EtcdClient::EtcdClient;

  asio::awaitable<Completion> Invoke(const Invocation& invocation) override {
    const std::string key = prefix_ + StoreKey("ids", invocation.key);
    const Json process = invocation.process;
    const int64_t revision = co_await etcd_.PutForRevision(key, process);
    co_return Succeeded(revision);
  }
};

/// Stores each element under its own etcd key, so that adds do not contend. A read is one range
/// over all of them.
class SetClient : public EtcdClient {
 public:
  using EtcdClient::EtcdClient;

  asio::awaitable<Completion> Invoke(const Invocation& invocation) override {
    const std::string prefix = prefix_ + StoreKey("set", invocation.key) + "/";
    if (invocation.f == "add") {
      const std::string key = prefix + DumpJson(invocation.value);
      co_await etcd_.Put(key, invocation.value);
      co_return Succeeded(nullptr);
    }
    if (invocation.f != "read") ThrowUnknownFunction("set", invocation.f);
    const std::vector<std::string> keys = co_await etcd_.Keys(prefix, serializable_);
    Json elements = Json::array();
    for (const std::string& key : keys) {
      Json element = TryParseJson(key.substr(std::min(prefix.size(), key.size())));
      if (element.is_discarded()) throw StoreError("nonsense", "no element of ours: " + key);
      elements.push_back(std::move(element));
    }
    // etcd orders keys as text. Elements sorted by value make a missing one easy to see.
    std::sort(elements.begin(), elements.end());
    co_return Succeeded(std::move(elements));
  }
};

/// Transactions that read several keys with their mod revisions, and write on condition that these
/// have not changed.
class TransactionClient : public EtcdClient, private ConditionalStore {
 public:
  explicit TransactionClient(const EtcdClientOptions& options)
      : EtcdClient(options), interface_(options.interface) {}

  asio::awaitable<Completion> Invoke(const Invocation& invocation) override {
    StoreTransaction transaction = MakeTransaction(interface_, invocation);
    for (std::string& key : transaction.keys) key.insert(0, prefix_);
    co_return co_await RunTransaction(transaction, *this);
  }

 private:
  asio::awaitable<std::vector<Version>> ReadAll(const std::vector<std::string>& keys) override {
    Json txn = Json::object();
    for (const std::string& key : keys) txn["success"].push_back(EtcdRange(key, serializable_));
    const EtcdTxnReply reply = co_await etcd_.Txn(txn);
    co_return Versions(keys, reply);
  }

  asio::awaitable<std::optional<std::vector<Version>>> Swap(
      const std::vector<std::string>& keys, const std::vector<Version>& before,
      const std::vector<Json>& after) override {
    Json txn = Json::object();
    for (size_t i = 0; i < keys.size(); ++i) {
      txn["compare"].push_back(EtcdRevisionIs(keys[i], before[i].revision));
      txn["failure"].push_back(EtcdRange(keys[i]));
      if (after[i] != before[i].value) txn["success"].push_back(EtcdPut(keys[i], after[i]));
    }
    const EtcdTxnReply reply = co_await etcd_.Txn(txn);
    if (reply.succeeded) co_return std::nullopt;
    co_return Versions(keys, reply);
  }

  static std::vector<Version> Versions(const std::vector<std::string>& keys,
                                       const EtcdTxnReply& reply) {
    if (reply.found.size() != keys.size()) {
      throw StoreError("nonsense", "another number of ranges than was asked for");
    }
    std::vector<Version> versions;
    for (const EtcdKeyValue& found : reply.found) {
      versions.push_back({found.value, found.mod_revision});
    }
    return versions;
  }

  const std::string interface_;
};

}  // namespace

std::unique_ptr<Client> MakeEtcdClient(const EtcdClientOptions& options) {
  const std::string& interface = options.interface;
  if (interface == "register") return std::make_unique<RegisterClient>(options);
  if (interface == "set") return std::make_unique<SetClient>(options);
  if (interface == "ids") return std::make_unique<EtcdIdClient>(options);
  if (interface == "log") return MakeEtcdWatchClient(options);
  if (interface == "mvcc") return MakeEtcdMvccClient(options);
  if (interface == "lock") return MakeEtcdLockClient(options);
  for (const char* transactional : {"append", "wr", "bank", "g2", "counter"}) {
    if (interface == transactional) return std::make_unique<TransactionClient>(options);
  }
  throw std::invalid_argument("etcd has no clients for the data type \"" + interface + "\"");
}

}  // namespace cleave
