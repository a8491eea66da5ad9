// A SQL database that is running already. A run gets a schema of its own. If the user may not
// create one, or names another with ?schema=, the names of its tables keep them apart.
#pragma once

#include "targets/running_store.h"
#include "targets/sql/client.h"
#include "targets/sql/scope.h"

namespace cleave {

inline constexpr const char* kSqlWrites =
    "create tables {scope}_… {schema}, and drop them at the end";

/// A column of all rows. nullopt if the server refuses the question and the session goes
/// on, because it has no such table or variable, or hides it. `why` then gets the error's symbol.
asio::awaitable<std::optional<std::vector<std::string>>> SqlColumn(SqlConnection& connection,
                                                                   std::string sql,
                                                                   size_t column = 0,
                                                                   std::string* why = nullptr);
/// The first value of that column; "" if there is none.
asio::awaitable<std::string> SqlFact(SqlConnection& connection, std::string sql, size_t column = 0);

class RunningSql : public RunningStore {
 public:
  RunningSql(const TargetOptions& options, const SqlStatements& statements)
      : RunningStore(options), scope_{options.scope}, statements_(statements) {}

  bool ClientsFollowLeader() const override { return true; }
  std::unique_ptr<Client> Open(Node& node, int32_t process) override;
  /// The run's place is its SCHEMA, so keys have no prefix.
  std::map<std::string, std::string> Access(const Node& node) const override;

 protected:
  using Connection = std::unique_ptr<SqlConnection>;

  virtual asio::awaitable<Connection> LogIn(size_t server) = 0;
  virtual asio::awaitable<bool> TakesWrites(SqlConnection& connection) = 0;
  virtual asio::awaitable<Connection> LogInToReplica(size_t server) { return LogIn(server); }
  /// Adds to findings_, and may narrow places_. Writes nothing.
  virtual asio::awaitable<void> InspectPrimary(SqlConnection& connection) = 0;
  /// Gets each connection of the trial, because one address may lead to several servers.
  virtual asio::awaitable<void> InspectSession(SqlConnection&) { co_return; }
  /// nullopt if the limits are hidden, or are not those that clients meet.
  virtual asio::awaitable<std::optional<ConnectionRoom>> ConnectionsLeft(SqlConnection&) = 0;
  /// Throws if the first table has got a neighbour that its first row would harm.
  virtual asio::awaitable<void> InspectFirstTable(SqlConnection&) { co_return; }
  /// A schema's name for statements.
  virtual std::string Quoted(const std::string& schema) const = 0;
  /// What follows DROP SCHEMA NAME, so that its content goes with it.
  virtual std::string WithContent() const { return ""; }
  /// Puts the tables into a schema that exists.
  virtual void PlaceIn(const std::string& schema) = 0;
  /// The first column of the first row; "" for NULL.
  static asio::awaitable<std::string> AskSql(SqlConnection& connection, std::string sql);

  SqlScope scope_;
  /// Where the tables may go. A new schema is tried first.
  struct {
    bool new_schema = true, existing_schema = true;
  } places_;

 private:
  std::vector<std::string> OwnParameters() const override;
  std::string AdviceFor(const StoreError& error) const override;
  asio::awaitable<void> Inspect(size_t server) override;
  asio::awaitable<std::shared_ptr<void>> HoldConnection(size_t server) override;
  asio::awaitable<bool> ListLeftovers(std::vector<Leftover>* found) override;
  std::string SearchedWords() const override { return "schemas and tables that this user sees"; }
  void Adopt(const Leftover& leftover) override;
  asio::awaitable<void> Claim() override;
  asio::awaitable<void> Furnish() override;
  asio::awaitable<bool> SeesScope(size_t server) override;
  asio::awaitable<int64_t> LeadingTerm(size_t server) override;
  asio::awaitable<bool> Remove(size_t server) override;
  std::string ScopeWords() const override;

  asio::awaitable<bool> IsPrimary(size_t server, Connection* connection);
  asio::awaitable<Connection> ToPrimary(size_t own);
  asio::awaitable<bool> IsReplica(size_t server, Connection* connection);
  asio::awaitable<Connection> ToReplica(size_t own);
  asio::awaitable<void> ConnectClient(size_t own, bool replica, Connection& connection);
  std::string CreateMark() const;

  const SqlStatements& statements_;
};

}  // namespace cleave
