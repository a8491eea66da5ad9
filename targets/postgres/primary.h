// Finds the primary for a client when there are two servers.
#pragma once

#include <chrono>
#include <memory>
#include <optional>

#include "targets/postgres/connection.h"

namespace cleave {

asio::awaitable<bool> IsStandby(SqlConnection& connection);

/// A client belongs to a node and believes that node's server. The server says either that it is a
/// primary, or that it follows the other one. So during a partition the clients on each side
/// believe their own side.
class PostgresPrimary {
 public:
  /// `other` is the server that the node's server follows while it is a standby. nullopt: there is
  /// only one server.
  PostgresPrimary(PostgresServer own, std::optional<PostgresServer> other)
      : own_(std::move(own)), other_(std::move(other)) {}

  /// Makes `connection` a connection to the primary without an open transaction. Before the call it
  /// is idle, or nullptr. Throws StoreError, "no-primary" if both servers are standbys. Then
  /// `connection` is nullptr, and no statement was sent that changes anything.
  asio::awaitable<void> Connect(std::unique_ptr<SqlConnection>& connection);
  /// Whether that connection leads to the other server.
  bool UsesOther() const { return asked_ != nullptr; }

 private:
  asio::awaitable<std::unique_ptr<SqlConnection>> Find(std::unique_ptr<SqlConnection> connection);

  const PostgresServer own_;
  const std::optional<PostgresServer> other_;
  std::unique_ptr<SqlConnection> asked_;  // to own_, while that server is a standby
  std::chrono::steady_clock::time_point asked_at_;
};

}  // namespace cleave
