// A SQL database that is running already. A run gets a schema of its own. If the user may not
// create one, its tables go into the user's current schema, where their names keep them apart.
#pragma once

#include "targets/running_store.h"
#include "targets/sql/client.h"
#include "targets/sql/scope.h"

namespace cleave {

inline constexpr const char* kSqlWrites =
    "create tables {scope}_…, if permitted in a new schema {scope}, and drop them at the end";

class RunningSql : public RunningStore {
 public:
  RunningSql(const TargetOptions& options, const SqlStatements& statements)
      : RunningStore(options), scope_{options.scope}, statements_(statements) {}

  bool ClientsFollowLeader() const override { return true; }
  std::unique_ptr<Client> Open(Node& node, int32_t process) override;

 protected:
  using Connection = std::unique_ptr<SqlConnection>;

  virtual asio::awaitable<Connection> LogIn(size_t server) = 0;
  virtual asio::awaitable<bool> TakesWrites(SqlConnection& connection) = 0;
  /// Prepares a session for creating tables.
  virtual asio::awaitable<void> EnterScope(SqlConnection&) { co_return; }
  /// The first column of the first row; "" for NULL.
  static asio::awaitable<std::string> AskSql(SqlConnection& connection, std::string sql);

  SqlScope scope_;

 private:
  asio::awaitable<void> Claim() override;
  asio::awaitable<void> Furnish() override;
  asio::awaitable<bool> SeesScope(size_t server) override;
  asio::awaitable<int64_t> LeadingTerm(size_t server) override;
  asio::awaitable<bool> Remove(size_t server) override;
  std::string ScopeWords() const override;

  asio::awaitable<bool> IsPrimary(size_t server, Connection* connection);
  asio::awaitable<Connection> ToPrimary(size_t own);
  asio::awaitable<void> ConnectClient(size_t own, Connection& connection);
  std::string CreateMark() const;

  const SqlStatements& statements_;
};

}  // namespace cleave
