// See primary.h.
#include "targets/postgres/primary.h"

#include <utility>

namespace cleave {
namespace {

/// A client asks its own node's server again after this long.
constexpr std::chrono::milliseconds kAskAgain{100};

}  // namespace

/// SHOW needs no snapshot. A standby gives none to a serializable transaction.
asio::awaitable<bool> IsStandby(SqlConnection& connection) {
  const SqlResult result = co_await connection.Run("SHOW in_hot_standby");
  co_return result.rows.at(0).at(0) == "on";
}

asio::awaitable<void> PostgresPrimary::Connect(std::unique_ptr<SqlConnection>& connection) {
  if (other_) {
    connection = co_await Find(std::move(connection));
  } else if (!connection) {
    connection = co_await PostgresConnection::Open(own_);
  }
}

/// A primary never becomes a standby while its connections live. So a connection to the own node's
/// server needs no further check. With a connection to the other server, the own server must be
/// asked again, because it may have been promoted.
asio::awaitable<std::unique_ptr<SqlConnection>> PostgresPrimary::Find(
    std::unique_ptr<SqlConnection> connection) {
  const auto now = std::chrono::steady_clock::now();
  if (connection && (!asked_ || now - asked_at_ < kAskAgain)) co_return connection;
  std::unique_ptr<SqlConnection> own = std::move(asked_);  // given back after success
  if (own && !own->Idle()) own.reset();
  if (!own) own = co_await PostgresConnection::Open(own_);
  const bool own_follows = co_await IsStandby(*own);
  if (!own_follows) co_return own;
  if (!connection) {
    connection = co_await PostgresConnection::Open(*other_);
    const bool follows = co_await IsStandby(*connection);
    if (follows) throw StoreError("no-primary", "both servers follow");
  }
  asked_at_ = now;
  asked_ = std::move(own);
  co_return connection;
}

}  // namespace cleave
