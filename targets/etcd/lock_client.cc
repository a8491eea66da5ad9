// A client that uses etcd's Lock service and trusts it. Invariant: a client has a lease exactly
// while it holds a lock or asks for one. When it lets go of a lease, the lease is revoked,
// immediately or in the background.
#include <chrono>
#include <utility>

#include "targets/common/client_parts.h"
#include "targets/etcd/clients.h"
#include "targets/etcd/gateway.h"
#include "targets/etcd/lease.h"

namespace cleave {
namespace {

class LockClient : public Client {
 public:
  explicit LockClient(const EtcdClientOptions& options)
      : etcd_(options.address, options.port, std::nullopt, options.login),
        where_{options.address, options.port, options.login},
        ttl_(options.lease),
        prefix_(options.prefix) {}

  asio::awaitable<Completion> Invoke(const Invocation& invocation) override {
    const std::string key = KeyText(invocation.key);
    if (invocation.f == "acquire") return Acquire(prefix_ + "lock/" + key);
    if (invocation.f == "release") return Release();
    if (invocation.f == "commit") return Commit(prefix_ + "locked/" + key);
    ThrowUnknownFunction("lock", invocation.f);
  }

 private:
  asio::awaitable<Completion> Acquire(std::string name) {
    lease_.reset();
    // Whether or not this creates a lease, the lock is not requested yet.
    const std::string id = co_await WithoutEffect(etcd_.Grant(ttl_.count()));
    auto lease = std::make_unique<EtcdLease>(co_await asio::this_coro::executor, where_, id, ttl_);
    lock_ = co_await etcd_.Lock(name, id);
    lease_ = std::move(lease);
    co_return Succeeded(lock_.revision);
  }

  /// Releases the lock by revoking its lease, which deletes the lock's key. When there is no
  /// answer, the revocation is repeated in the background and will succeed at some time. So the
  /// only definite failure is that no lock was held.
  asio::awaitable<Completion> Release() {
    const std::unique_ptr<EtcdLease> lease = std::move(lease_);
    if (!lease) co_return Refused("not-held");
    bool revoked = false;
    try {
      revoked = co_await etcd_.Revoke(lease->id());
    } catch (const StoreError& error) {
      throw StoreError(error.symbol, error.what());
    }
    lease->SetGone();
    co_return Succeeded(revoked ? Json(nullptr) : Json("expired"));
  }

  asio::awaitable<Completion> Commit(std::string key) {
    const std::unique_ptr<EtcdLease> lease = std::move(lease_);
    if (!lease) co_return Refused("not-held");
    Json txn = Json::object();
    txn["compare"].push_back(EtcdExists(lock_.key));
    txn["success"].push_back(EtcdPut(key, lock_.revision));
    txn["success"].push_back(EtcdDelete(lock_.key));
    const EtcdTxnReply reply = co_await etcd_.Txn(txn);
    if (!reply.succeeded) co_return Refused("lock-lost", "the key of the lock is gone");
    co_return Succeeded(nullptr);
  }

  EtcdGateway etcd_;
  const EtcdLease::Where where_;
  const std::chrono::seconds ttl_;
  const std::string prefix_;
  std::unique_ptr<EtcdLease> lease_;
  EtcdLock lock_;
};

}  // namespace

std::unique_ptr<Client> MakeEtcdLockClient(const EtcdClientOptions& options) {
  return std::make_unique<LockClient>(options);
}

}  // namespace cleave
