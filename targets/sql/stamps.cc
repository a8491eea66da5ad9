// See stamps.h.
#include "targets/sql/stamps.h"

#include "targets/common/client_parts.h"

namespace cleave {
namespace {

int64_t StampNumber(const std::optional<std::string>& text) { return text ? std::stoll(*text) : 0; }

Json StampedSqlRow(int64_t value, int64_t stamp) { return Json::array({value, stamp}); }

}  // namespace

bool UsesSqlStamps(const std::string& interface) {
  return interface == "monotonic" || interface == "ids";
}

asio::awaitable<Json> RunOnSqlStamps(SqlConnection& connection, const SqlStampStatements& sql,
                                     const Invocation& invocation) {
  std::vector<std::string> parameters(1, KeyText(invocation.key));
  if (invocation.f == "read") {
    const SqlResult all = co_await connection.Run(
        "SELECT val, stamp FROM stamps WHERE k = $1 ORDER BY stamp", parameters);
    Json rows = Json::array();
    for (const auto& row : all.rows) {
      rows.push_back(StampedSqlRow(StampNumber(row.at(0)), StampNumber(row.at(1))));
    }
    co_return rows;
  }
  int64_t value = 0;
  if (invocation.f == "add") {
    const SqlResult greatest =
        co_await connection.Run("SELECT MAX(val) FROM stamps WHERE k = $1", parameters);
    value = StampNumber(greatest.rows.at(0).at(0)) + 1;
  }
  parameters.push_back(std::to_string(value));
  std::string insert = "INSERT INTO stamps (k, val) VALUES ($1, $2)";
  if (sql.last_stamp == nullptr) insert += " RETURNING stamp";
  SqlResult last = co_await connection.Run(insert, parameters);
  if (sql.last_stamp != nullptr) last = co_await connection.Run(sql.last_stamp);
  const int64_t stamp = StampNumber(last.rows.at(0).at(0));
  if (invocation.f == "add") co_return StampedSqlRow(value, stamp);
  co_return Json(stamp);
}

}  // namespace cleave
