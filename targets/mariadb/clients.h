// Makes the clients of MariaDB, for a single server and for a Galera cluster.
#pragma once

#include <memory>
#include <string>

#include "harness/run/client.h"
#include "targets/mariadb/connection.h"

namespace cleave {

struct SqlStatements;
const SqlStatements& MariadbStatements();

/// See MakeSqlTables.
asio::awaitable<void> MakeMariadbTables(SqlConnection& connection, const std::string& interface);

/// Makes a client for the data type `interface`: see MakeSqlClient.
std::unique_ptr<Client> MakeMariadbClient(const std::string& interface,
                                          const MariadbServer& server);

}  // namespace cleave
