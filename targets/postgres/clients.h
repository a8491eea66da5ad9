// Makes the clients of PostgreSQL.
#pragma once

#include <memory>
#include <optional>
#include <string>

#include "harness/run/client.h"
#include "targets/postgres/connection.h"

namespace cleave {

struct SqlStatements;
const SqlStatements& PostgresStatements();
/// For compatible servers: values are text, and no statement has a subquery or READ ONLY.
const SqlStatements& PlainPostgresStatements();

/// See MakeSqlTables.
asio::awaitable<void> MakePostgresTables(SqlConnection& connection, const std::string& interface);

struct PostgresClientOptions {
  std::string interface;  // a data type of SqlOffers
  PostgresServer server;  // the server of the client's node
  /// The server that is the primary while `server` is a standby; nullopt: there is only one server.
  std::optional<PostgresServer> other;
  /// Reads, too, succeed only when the synchronous standby has everything that they have seen.
  bool confirm_reads = false;
  std::string other_node = {};  // the name of the node of `other`
};

/// See MakeSqlClient.
std::unique_ptr<Client> MakePostgresClient(const PostgresClientOptions& options);

}  // namespace cleave
