// What a running PostgreSQL would lose by a fault. Everything here only reads.
#pragma once

#include <functional>
#include <memory>
#include <string>

#include "targets/connect/store_harm.h"
#include "targets/sql/connection.h"

namespace cleave {

/// Logs in to another database of the same server. Throws StoreError.
using PostgresLogIn = std::function<asio::awaitable<std::unique_ptr<SqlConnection>>(std::string)>;

asio::awaitable<StoreHarm> HarmToPostgres(SqlConnection& connection, PostgresLogIn log_in,
                                          Upset upset);

}  // namespace cleave
