// A lease of etcd that is renewed in the background until its owner lets go of it.
#pragma once

#include <chrono>
#include <cstdint>
#include <memory>
#include <string>

#include "harness/run/asio.h"

namespace cleave {

struct EtcdLogin;

/// Renews a lease over a connection of its own, every third of the lease's time, as etcd's Go
/// client does. It stops when the lease has expired, and does not tell its owner. When the owner
/// destroys this object, the lease is revoked in the background. That is repeated until it succeeds
/// or the lease must have expired.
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

}  // namespace cleave
