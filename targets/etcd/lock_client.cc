// A client that uses etcd's Lock service and trusts it. Invariant: a client has a lease exactly
// while it holds a lock or asks for one. When it lets go of a lease, the lease is revoked,
// immediately or in the background.
#include <algorithm>
#include <chrono>
#include <cstdint>
#include <memory>
#include <string>
#include <utility>

#include "harness/run/asio.h"
#include "harness/run/spawn.h"
#include "targets/common/client_parts.h"
#include "targets/etcd/clients.h"
#include "targets/etcd/gateway.h"

namespace cleave {
namespace {

/// Renews a lease in the background, over a connection of its own, every third of the lease's time,
/// as etcd's Go client does. It stops when the lease has expired, and does not tell its owner. When
/// the owner destroys this object, the lease is revoked in the background. That is repeated until
/// it succeeds or the lease must have expired.
class EtcdLease {
 public:
  struct Where {
    std::string address;
    uint16_t port = 0;
    std::shared_ptr<EtcdLogin> login = nullptr;
  };
  /// `id` is a lease that was just granted for `ttl`. The background work runs on `executor` and
  /// may outlive this object.
  EtcdLease(const asio::any_io_executor& executor, const Where& where, std::string id,
            std::chrono::milliseconds ttl);
  ~EtcdLease();
  EtcdLease(const EtcdLease&) = delete;
  EtcdLease& operator=(const EtcdLease&) = delete;

  const std::string& id() const;
  /// Says that the lease no longer exists, so that it need not be revoked.
  void SetGone();

 private:
  struct State;
  static asio::awaitable<void> Renew(std::shared_ptr<State> state);
  static asio::awaitable<void> RevokeAtLast(std::shared_ptr<State> state);
  static asio::awaitable<void> Live(std::shared_ptr<State> state);

  std::shared_ptr<State> state_;  // shared with the background work
};

using namespace std::chrono_literals;

/// The pause after a renewal or a revocation that got no answer, as in etcd's Go client.
constexpr std::chrono::milliseconds kLeaseRetry{500};

struct EtcdLease::State {
  State(const asio::any_io_executor& executor, const Where& where, std::string id,
        std::chrono::milliseconds ttl)
      : etcd(where.address, where.port, ttl / 3, where.login),
        id(std::move(id)),
        ttl(ttl),
        timer(executor),
        expires(std::chrono::steady_clock::now() + ttl) {}

  /// Ends early when the owner lets go of the lease.
  asio::awaitable<void> Pause(std::chrono::milliseconds time) {
    timer.expires_after(time);
    boost::system::error_code ignored;
    co_await timer.async_wait(asio::redirect_error(asio::use_awaitable, ignored));
  }

  EtcdGateway etcd;
  const std::string id;
  const std::chrono::milliseconds ttl;
  asio::steady_timer timer;
  std::chrono::steady_clock::time_point expires;  // as far as this client knows, not earlier
  bool wanted = true, gone = false;
};

asio::awaitable<void> EtcdLease::Renew(std::shared_ptr<State> state) {
  std::chrono::milliseconds pause = state->ttl / 3;
  while (true) {
    co_await state->Pause(pause);
    if (!state->wanted || state->gone) co_return;
    pause = std::min(state->ttl / 3, kLeaseRetry);
    try {
      state->gone = !co_await state->etcd.KeepAlive(state->id);
      if (state->gone) co_return;
      state->expires = std::chrono::steady_clock::now() + state->ttl;
      pause = state->ttl / 3;
    } catch (const StoreError&) {
      continue;  // the node is dead, paused or cut off, but perhaps not for long
    }
  }
}

asio::awaitable<void> EtcdLease::RevokeAtLast(std::shared_ptr<State> state) {
  while (!state->gone && std::chrono::steady_clock::now() < state->expires) {
    try {
      co_await state->etcd.Revoke(state->id);
      state->gone = true;
    } catch (const StoreError&) {
      state->gone = false;
    }
    if (!state->gone) co_await state->Pause(kLeaseRetry);
  }
}

asio::awaitable<void> EtcdLease::Live(std::shared_ptr<State> state) {
  co_await Renew(state);
  co_await RevokeAtLast(state);
}

EtcdLease::EtcdLease(const asio::any_io_executor& executor, const Where& where, std::string id,
                     std::chrono::milliseconds ttl)
    : state_(std::make_shared<State>(executor, where, std::move(id), ttl)) {
  Spawn(executor, "the renewal of a lease", Live(state_));
}

EtcdLease::~EtcdLease() {
  state_->wanted = false;
  state_->timer.cancel();
}

const std::string& EtcdLease::id() const { return state_->id; }

void EtcdLease::SetGone() { state_->gone = true; }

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
