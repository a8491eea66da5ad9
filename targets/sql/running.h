// A SQL database that is running already. A run gets a schema of its own. If the user may not
// create one, or names another with ?schema=, the names of its tables keep them apart.
#pragma once

#include "targets/connect/running_store.h"
#include "targets/sql/abandoned_sessions.h"
#include "targets/sql/client.h"
#include "targets/sql/questions.h"
#include "targets/sql/scope.h"

namespace cleave {

inline constexpr const char* kSqlWrites =
    "create tables {scope}_… {schema}, and drop them at the end";

/// Who logs in.
struct SqlLogin {
  bool to_replica = false;
  std::shared_ptr<AbandonedSessions> abandoned = nullptr;  // only for the clients of a workload
  size_t* found = nullptr;                                 // gets the server of ToServer
};

class RunningSql : public RunningStore {
 public:
  RunningSql(const TargetOptions& options, const SqlStatements& statements)
      : RunningStore(options), scope_{options.scope}, statements_(statements) {}

  bool ClientsFollowLeader() const override { return true; }
  std::unique_ptr<Client> Open(Node& node, int32_t process) override;
  /// The run's place is its SCHEMA, so keys have no prefix.
  std::map<std::string, std::string> Access(const Node& node) const override;
  bool AfterClients() override;

 protected:
  using Connection = std::unique_ptr<SqlConnection>;

  virtual asio::awaitable<Connection> LogIn(size_t server, SqlLogin login) = 0;
  asio::awaitable<Connection> LogInToCheck(size_t server) { return LogIn(server, SqlLogin()); }
  virtual asio::awaitable<SafetyAnswer> IsReadOnly(SqlConnection& connection) = 0;
  /// Throws StoreError if the server does not tell.
  asio::awaitable<bool> TakesWrites(SqlConnection& connection);
  /// Throws StoreError if a server that takes writes has turned out to be a replica during the run.
  virtual asio::awaitable<void> RequirePrimary(SqlConnection&) { co_return; }
  /// Adds to findings_, and may narrow places_. Writes nothing.
  virtual asio::awaitable<void> InspectPrimary(SqlConnection& connection) = 0;
  /// Gets each connection of the trial, because one address may lead to several servers.
  virtual asio::awaitable<void> InspectSession(SqlConnection&) { co_return; }
  virtual asio::awaitable<ConnectionRoom> ConnectionsLeft(SqlConnection&) = 0;
  /// How many sessions of the run are in a statement, as far as the server tells. Behind a pooler,
  /// AbandonedSessions cannot see them.
  virtual asio::awaitable<int64_t> BusySessions(SqlConnection&) { co_return 0; }
  /// Throws if the first table has got a neighbour that its first row would harm.
  virtual asio::awaitable<void> InspectFirstTable(SqlConnection&) { co_return; }
  /// A query whose answer differs from server to server.
  virtual const char* IdentityQuery() const = 0;
  /// A schema's name for statements.
  virtual std::string Quoted(const std::string& schema) const = 0;
  /// What follows DROP SCHEMA NAME, so that its content goes with it.
  virtual std::string WithContent() const { return ""; }
  /// Puts the tables into a schema that exists.
  virtual void PlaceIn(const std::string& schema) = 0;
  /// The first column of the first row; "" for NULL.
  static asio::awaitable<std::string> AskSql(SqlConnection& connection, std::string sql);

  // A pooler or proxy may drop what a session has set. These compare it with what the server shows.

  /// Yes says what the session has instead.
  static SafetyAnswer LacksSetting(const std::string& name, const std::string& wanted,
                                   const SqlReply& shown);
  /// Throws StoreRefused.
  void RequireSetting(const std::string& name, const std::string& wanted, const SqlReply& shown);
  /// Throws StoreRefused if the level is weaker than `wanted`.
  void RequireIsolation(const std::string& wanted, const SqlReply& shown);
  static constexpr const char* kDroppedByPooler =
      "\n  a pooler or proxy may have dropped the setting: connect to the server itself";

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

  asio::awaitable<bool> HasRole(size_t server, SqlLogin login, Connection* connection);
  /// A connection to the primary, or to a replica if `login` asks for one.
  asio::awaitable<Connection> ToServer(size_t own, SqlLogin login);
  asio::awaitable<Connection> ToPrimary(size_t own) { return ToServer(own, SqlLogin()); }
  asio::awaitable<void> RequireConnectionsOf(SqlConnection& connection);
  /// The server of a client's connection.
  struct Served {
    size_t server = 0;
    std::string identity = {};
    std::chrono::steady_clock::time_point asked = {};
  };
  asio::awaitable<void> ConnectClient(size_t own, bool replica, Connection& connection,
                                      Served* served);
  asio::awaitable<void> OpenForClient(size_t own, SqlLogin login, Connection& connection);
  std::string CreateMark() const;

  const SqlStatements& statements_;
  const std::shared_ptr<AbandonedSessions> abandoned_ = std::make_shared<AbandonedSessions>();
  bool has_clients_ = false;
};

}  // namespace cleave
