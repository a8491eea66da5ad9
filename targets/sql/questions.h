// The queries of safety checks. A reply keeps the reason why a server has not answered, so that a
// missing privilege never looks like an empty result.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "harness/base/safety_answer.h"
#include "targets/sql/connection.h"

namespace cleave {

class [[nodiscard]] SqlReply {
 public:
  using Rows = decltype(SqlResult::rows);

  explicit SqlReply(Rows rows) : rows_(std::move(rows)) {}
  SqlReply(std::string error, bool unknown) : error_(std::move(error)), unknown_(unknown) {}

  /// The server has no such table, variable or statement.
  bool Unknown() const { return unknown_; }
  bool Denied() const { return !rows_ && !unknown_; }
  /// The third answer, with the server's error or else with the fact that its reply made no sense.
  SafetyAnswer CannotTell() const;

  // These return nullopt if the server has not answered, or if a value is missing or NULL.

  std::optional<std::vector<std::string>> Column(size_t column = 0) const;
  /// Of the first row.
  std::optional<std::string> Value(size_t column = 0) const;
  std::optional<int64_t> Number(size_t column = 0) const;

  /// Yes, with the names as evidence, if the first column has any.
  SafetyAnswer HasNames() const;
  SafetyAnswer IsOn() const;
  /// For rows of names and values: the reply that a query for this variable alone would get.
  SqlReply Variable(const std::string& name) const;

 private:
  std::optional<Rows> rows_;
  std::string error_;
  bool unknown_ = false;
};

/// A query that the server denies or does not know gets a reply. Every other failure, such as a
/// timeout, throws a definite StoreError.
asio::awaitable<SqlReply> AskServer(SqlConnection& connection, std::string sql);

}  // namespace cleave
