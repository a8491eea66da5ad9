// The actions of the SQL databases, from the chapters on maintenance in their manuals.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "harness/run/target.h"
#include "targets/sql/connection.h"

namespace cleave {

std::vector<StoreAction> PostgresActions();
/// For Oracle's MySQL, too.
std::vector<StoreAction> MariadbActions();
std::vector<StoreAction> GaleraActions();

/// Runs the statement of one of these actions: see Target::Act.
asio::awaitable<std::string> MaintainSql(SqlConnection& connection, std::string action, bool undo);

}  // namespace cleave
