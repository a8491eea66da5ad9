// See questions.h.
#include "targets/sql/questions.h"

#include <algorithm>
#include <charconv>
#include <span>

#include "harness/base/format.h"
#include "harness/base/words.h"

namespace cleave {
namespace {

constexpr const char* kDeniedQuery[] = {"sqlstate-42501", "access-denied", "error-1143",
                                        "error-1227", "error-1370"};
/// PostgreSQL's two classes are for unknown names and for features that are not supported. MySQL's
/// numbers are for an unknown table, variable, feature and function.
constexpr const char* kUnknownQuery[] = {"sqlstate-42",   "sqlstate-0A", "syntax-error",
                                         "no-such-table", "error-1109",  "error-1193",
                                         "error-1235",    "error-1305",  "no-such-database"};

bool SymbolIsAmong(const StoreError& error, std::span<const char* const> starts) {
  return std::ranges::any_of(starts,
                             [&](const char* start) { return error.symbol.starts_with(start); });
}

}  // namespace

SafetyAnswer SqlReply::CannotTell() const {
  return SafetyAnswer::CannotTell(rows_ ? "the server's answer was unexpected" : error_);
}

std::optional<std::vector<std::string>> SqlReply::Column(size_t column) const {
  if (!rows_) return std::nullopt;
  std::vector<std::string> values;
  for (const auto& row : *rows_) {
    const std::optional<std::string> value = column < row.size() ? row[column] : std::nullopt;
    if (!value) return std::nullopt;
    values.push_back(*value);
  }
  return values;
}

std::optional<std::string> SqlReply::Value(size_t column) const {
  const auto values = Column(column);
  if (!values || values->empty()) return std::nullopt;
  return values->front();
}

std::optional<int64_t> SqlReply::Number(size_t column) const {
  const std::string text = Value(column).value_or("");
  uint64_t size = 0;  // MySQL's limits go up to 2^64 - 1.
  const bool negative = text.starts_with('-');
  const char* const end = text.data() + text.size();
  const auto [rest, error] = std::from_chars(text.data() + (negative ? 1 : 0), end, size);
  if (error != std::errc() || rest != end) return std::nullopt;
  const auto number = static_cast<int64_t>(std::min<uint64_t>(size, INT64_MAX));
  return negative ? -number : number;
}

SafetyAnswer SqlReply::HasNames() const {
  const auto names = Column();
  if (!names) return CannotTell();
  return names->empty() ? SafetyAnswer::No() : SafetyAnswer::Yes(Join(*names, " and "));
}

SafetyAnswer SqlReply::IsOn() const {
  const std::string value = Value().value_or("");
  if (value == "1" || value == "ON" || value == "on" || value == "t") return SafetyAnswer::Yes();
  if (value.starts_with("NO_LOCK")) return SafetyAnswer::Yes();  // MariaDB 12's stricter read_only
  if (value == "0" || value == "OFF" || value == "off" || value == "f") return SafetyAnswer::No();
  return CannotTell();
}

SqlReply SqlReply::Variable(const std::string& name) const {
  if (!rows_) return *this;
  for (const auto& row : *rows_) {
    if (row.size() != 2) return SqlReply(Rows());
    if (row[0] == name) return SqlReply(Rows(1, {row[1]}));
  }
  return {Format("the server has no variable {}", name), true};
}

asio::awaitable<SqlReply> AskServer(SqlConnection& connection, std::string sql) {
  constexpr size_t kQuotedLength = 60;
  try {
    SqlResult result = co_await connection.Run(sql);
    co_return SqlReply(std::move(result.rows));
  } catch (const StoreError& error) {
    const std::string text = error.what();
    const bool denied = SymbolIsAmong(error, kDeniedQuery);
    if (connection.Alive() && (denied || SymbolIsAmong(error, kUnknownQuery))) {
      co_return SqlReply(text.substr(0, text.find('\n')), !denied);
    }
    if (sql.size() > kQuotedLength) sql = sql.substr(0, kQuotedLength) + "…";
    throw StoreError(error.symbol, Format("the check `{}` failed: {}", sql, text), true);
  }
}

}  // namespace cleave
