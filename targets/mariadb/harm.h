// What a running MariaDB or MySQL would lose when it ends. Everything here only reads.
#pragma once

#include "targets/connect/store_harm.h"
#include "targets/sql/connection.h"

namespace cleave {

/// For a crash or a shutdown.
asio::awaitable<StoreHarm> HarmOfEndToMariadb(SqlConnection& connection, Upset upset);

}  // namespace cleave
