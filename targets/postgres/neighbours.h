// What a new table can disturb in a running PostgreSQL. Everything here only reads catalogs that
// every user may read. A catalog that the server lacks becomes an open question.
#pragma once

#include <string>

#include "targets/connect/findings.h"
#include "targets/sql/connection.h"

namespace cleave {

/// Where tables can be created without harm.
struct PostgresPlaces {
  bool new_schema = true, existing_schema = true;
};

/// `schema` is the one that the user has chosen, or "". Throws StoreRefused.
asio::awaitable<PostgresPlaces> InspectPostgres(SqlConnection& connection, std::string schema,
                                                StoreFindings* findings);

/// An event trigger may add each new table to a publication, which shows only once there is one.
asio::awaitable<void> RefusePublishedTable(SqlConnection& connection, std::string scope,
                                           StoreFindings* findings);

asio::awaitable<ConnectionRoom> PostgresConnectionsLeft(SqlConnection& connection);

}  // namespace cleave
