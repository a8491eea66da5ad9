// Logs in to a server that speaks the protocol of PostgreSQL or of MySQL.
#pragma once

#include <memory>

#include "harness/record/logins/store_url.h"
#include "targets/sql/abandoned_sessions.h"
#include "targets/sql/connection.h"

namespace cleave {

/// The session has the server's own isolation level. Throws StoreError.
asio::awaitable<std::unique_ptr<SqlConnection>> LogInToBorrowedSql(
    StoreUrl url, std::shared_ptr<AbandonedSessions> abandoned = nullptr);

}  // namespace cleave
