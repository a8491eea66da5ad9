// The protocols of PostgreSQL and MySQL, for servers that have only a part of the dialect. The
// workload `sql` finds out by itself which of its features a server lacks.
#include <algorithm>

#include "harness/base/format.h"
#include "targets/common/client_parts.h"
#include "targets/described/borrowed/protocol.h"
#include "targets/described/borrowed/sql_login.h"
#include "targets/mariadb/clients.h"
#include "targets/mariadb/errors.h"
#include "targets/postgres/access.h"
#include "targets/postgres/clients.h"
#include "targets/postgres/errors.h"
#include "targets/registry.h"
#include "targets/sql/client.h"
#include "targets/sql/predicates/tables.h"
#include "workloads/types/data_types.h"

namespace cleave {
namespace {

const std::vector<std::string> kLevelsFromStrongest = {"serializable", "repeatable read",
                                                       "read committed", "read uncommitted"};

/// What the clients of a run share. They may outlive the target.
struct BorrowedSqlSessions {
  SqlStatements statements;
  std::string first_statement = {};  // of each session: it sets the isolation level
  std::shared_ptr<AbandonedSessions> abandoned = std::make_shared<AbandonedSessions>();
};

asio::awaitable<void> ConnectToBorrowedSql(StoreUrl url,
                                           std::shared_ptr<BorrowedSqlSessions> sessions,
                                           std::unique_ptr<SqlConnection>& connection) {
  if (connection) co_return;
  std::unique_ptr<SqlConnection> opened = co_await LogInToBorrowedSql(url, sessions->abandoned);
  if (!sessions->first_statement.empty()) co_await opened->Run(sessions->first_statement);
  connection = std::move(opened);
}

/// The server's words if it lacks the statement; "" if it has run.
asio::awaitable<std::string> RefusalOf(SqlConnection& connection, std::string sql) {
  try {
    co_await connection.Run(std::move(sql));
  } catch (const StoreError& error) {
    const bool bad_value = error.symbol == "sqlstate-22023" || error.symbol == "error-1231";
    if (!connection.Alive() || !(bad_value || predicates::IsLack(error))) throw;
    const std::string words = error.what();
    co_return words.substr(0, words.find('\n'));
  }
  co_return "";
}

/// Distributed stores hand out automatic keys in blocks. Returns "" if the server shows that all
/// rows of "stamps" draw from one counter.
asio::awaitable<std::string> DoubtAboutOrderOfKeys(SqlConnection& connection, bool postgres) {
  const std::string one_counter =
      postgres ? "SELECT 1 FROM pg_sequences WHERE sequencename = 'stamps_stamp_seq' AND "
                 "schemaname = current_schema() AND cache_size = 1"
               : "SELECT 1 FROM information_schema.INNODB_BUFFER_POOL_STATS "
                 "WHERE @@auto_increment_increment = 1";
  try {
    const SqlResult found = co_await connection.Run(one_counter);
    co_return found.rows.empty() ? "the server may hand out automatic keys in blocks" : "";
  } catch (const StoreError&) {
    if (!connection.Alive()) throw;
  }
  co_return "the server does not tell how it chooses automatic keys";
}

/// A standby calls SERIALIZABLE unsupported, which says nothing about its primary. An error that
/// may pass leaves the trial to another node.
asio::awaitable<void> RefuseTrialOnStandby(SqlConnection& connection) {
  SqlResult standby;
  try {
    standby = co_await connection.Run("SELECT 1 WHERE pg_is_in_recovery()");
  } catch (const StoreError&) {
    if (!connection.Alive()) throw;  // A compatible server may lack the function.
  }
  if (!standby.rows.empty()) throw StoreError("standby", "the server is a standby");
}

class BorrowedSql : public BorrowedProtocol {
 public:
  BorrowedSql(const ClientUrl& client, const TargetOptions& options)
      : client_(client),
        options_(options),
        postgres_(client.protocol == ClientUrl::kPostgres),
        wanted_(IsolationOf(options, postgres_ ? "read-committed" : "repeatable-read")),
        level_(wanted_),
        plain_(options.interface == "sql") {}  // That workload makes its own tables.

  asio::awaitable<void> Greet(StoreUrl url) override {
    const auto connection = co_await LogInToBorrowedSql(url);
    co_await connection->Run("SELECT 1");
  }

  asio::awaitable<void> Prepare(StoreUrl url, Refusals* refusals) override {
    sessions_ = NewSessions();
    const auto connection = co_await LogInToBorrowedSql(url);
    if (postgres_) co_await RefuseTrialOnStandby(*connection);
    co_await ChooseLevel(*connection, refusals);
    if (options_.empty) co_return;
    if (plain_) co_await connection->Run("DROP TABLE IF EXISTS kv, elements");
    co_await MakeSqlTables(*connection, sessions_->statements, options_.interface);
    if (options_.interface == "monotonic") {
      refusals->unordered_keys = co_await DoubtAboutOrderOfKeys(*connection, postgres_);
    }
    if (!postgres_ || options_.interface != "sql") co_return;
    const std::string refusal = co_await RefusalOf(*connection, "VACUUM ANALYZE kv");
    if (refusal.empty()) co_return;
    refusals->notes.push_back(
        Format("VACUUM is left out, because the server refuses it ({})", refusal));
  }

  bool Simplify() override { return postgres_ && !std::exchange(plain_, true); }

  std::unique_ptr<Client> Open(const StoreUrl& url) override {
    const auto connect = [url, sessions = sessions_](std::unique_ptr<SqlConnection>& connection) {
      return ConnectToBorrowedSql(url, sessions, connection);
    };
    return MakeSqlClient(options_.interface, {sessions_->statements, connect});
  }

  bool HasCode(const StoreError& error, const std::string& code) const override {
    return error.symbol == (postgres_ ? PostgresSymbol(code) : MariadbSymbol(std::stoi(code)));
  }

  void AddAccess(const StoreUrl& url, std::map<std::string, std::string>* access) const override {
    access->insert({{"ISOLATION", level_}, {"DATABASE", url.path}});
    if (!postgres_) return;
    access->insert({{"PGSERVICE", ""}, {"PGHOSTADDR", ""}});
    AddPostgresAccess(url, access);
  }

 private:
  std::shared_ptr<BorrowedSqlSessions> NewSessions() const {
    const SqlStatements& of_postgres = plain_ ? PlainPostgresStatements() : PostgresStatements();
    const BorrowedSqlSessions sessions{postgres_ ? of_postgres : MariadbStatements()};
    return std::make_shared<BorrowedSqlSessions>(sessions);
  }

  /// Takes the strongest level, up to the wanted one, that the server accepts and does not weaken.
  asio::awaitable<void> ChooseLevel(SqlConnection& connection, Refusals* refusals) {
    const std::string set = postgres_
                                ? "SET SESSION CHARACTERISTICS AS TRANSACTION ISOLATION LEVEL "
                                : "SET SESSION TRANSACTION ISOLATION LEVEL ";
    const auto dialect = postgres_ ? predicates::Dialect::kPostgres : predicates::Dialect::kMysql;
    std::string why;
    for (auto level = std::ranges::find(kLevelsFromStrongest, wanted_);; ++level) {
      level_ = *level;
      const std::string refusal = co_await RefusalOf(connection, set + level_);
      const std::string shown = co_await predicates::IsolationInForce(connection, dialect);
      sessions_->first_statement = refusal.empty() ? set + level_ : "";
      if (shown.empty() ? refusal.empty() : std::ranges::find(kLevelsFromStrongest, shown) <= level)
        break;
      if (why.empty()) why = refusal.empty() ? Format("it gives {} instead", shown) : refusal;
      if (level_.starts_with("read ")) break;  // No server has less than that.
    }
    if (why.empty()) co_return;
    refusals->notes.push_back(
        Format("the server refuses the isolation level {} ({}), so transactions run at {}", wanted_,
               why, sessions_->first_statement.empty() ? "its usual level" : level_));
    sessions_->statements.lock_to_swap = true;
    refusals->promise = PromiseOfLevel();
  }

  /// "" for the data types whose operations are atomic at every level.
  std::string PromiseOfLevel() const {
    if (DataTypeNamed(options_.interface).one_statement && !options_.empty) return "";
    std::string flag = level_;
    std::ranges::replace(flag, ' ', '-');
    if (options_.interface == "sql")
      return PromiseOf(client_.Lender(), "sql", {{"isolation", flag}});
    if (flag != "repeatable-read") return flag;
    // At this level, MySQL's writes see newer rows than its reads.
    return postgres_ ? "snapshot-isolation" : "read-committed";
  }

  const ClientUrl client_;
  const TargetOptions options_;
  const bool postgres_;
  const std::string wanted_;
  std::string level_;
  bool plain_;
  std::shared_ptr<BorrowedSqlSessions> sessions_ = NewSessions();
};

}  // namespace

std::shared_ptr<BorrowedProtocol> MakeBorrowedSql(const ClientUrl& client,
                                                  const TargetOptions& options) {
  return std::make_shared<BorrowedSql>(client, options);
}

}  // namespace cleave
