// See predicate_client.h. As in client.cc, an operation cannot have happened until committing_ is
// true. It sends no reads of its own: they would take the very locks whose absence may be a bug.
#include "targets/sql/predicates/predicate_client.h"

#include <algorithm>

#include "targets/sql/predicates/tables.h"
#include "targets/sql/predicates/turns.h"
#include "workloads/types/sql/sql_text.h"

namespace cleave {
namespace predicates {
namespace {

/// Whether the server has refused the transaction because of another one, or of its rows.
bool IsConflict(const std::string& symbol) {
  constexpr const char* kConflicts[] = {
      "serialization-failure", "deadlock",      "lock-wait-timeout", "lock-not-available",
      "record-changed",        "duplicate-key", "rolled-back"};
  return std::ranges::contains(kConflicts, symbol);
}

Json ResultJson(const Statement& statement, Dialect dialect, const SqlResult& result) {
  const bool returning = statement.verb == Verb::kDelete && dialect != Dialect::kMysql;
  if (statement.Reads() || returning) return RowsJson(result);
  if (!statement.Writes()) return nullptr;
  const int count = std::stoi(result.tag.substr(result.tag.rfind(' ') + 1));
  return statement.verb == Verb::kUpsert && count == 2 ? 1
                                                       : count;  // MySQL counts an update twice.
}

class PredicateClient : public Client {
 public:
  explicit PredicateClient(SqlDatabase database) : database_(std::move(database)) {}

  asio::awaitable<Completion> Invoke(const Invocation& invocation) override {
    called_ = std::chrono::steady_clock::now();
    committing_ = false;
    answers_ = nullptr;
    Completion done;
    std::optional<Seat> seat;  // The others go on once the rollback has freed the locks.
    try {
      if (connection_ && !connection_->Idle()) connection_.reset();
      co_await database_.connect(connection_);
      if (!dialect_) dialect_ = co_await AskDialect();
      ValueTable values;
      const ValueId value = values.FromJson(invocation.value);
      if (invocation.f != "sql") co_return co_await OnTable(invocation, ReadTable(values, value));
      const Transaction transaction = ReadTransaction(values, value);
      const auto executor = co_await asio::this_coro::executor;
      if (!transaction.turns.empty()) seat.emplace(executor, transaction);
      co_return co_await Transact(transaction, seat);
    } catch (const StoreError& error) {
      done = Failure(error);
    } catch (const boost::system::system_error&) {
      connection_.reset();  // The deadline has passed. Nothing more may be awaited.
      if (committing_) throw;
      co_return Refused("timeout", "cancelled before the commit began");
    }
    try {
      if (connection_ && !connection_->Alive()) connection_.reset();
      if (connection_) co_await connection_->Run("ROLLBACK");
    } catch (const std::exception&) {
      connection_.reset();
    }
    co_return done;
  }

 private:
  int64_t Microseconds() const {
    return (std::chrono::steady_clock::now() - called_) / std::chrono::microseconds(1);
  }
  void Record(Json result) {
    answers_["results"].push_back(std::move(result));
    answers_["times"].push_back(begin_);
    answers_["times"].push_back(Microseconds());
  }

  Completion Failure(const StoreError& error) {
    Completion failed = Refused(error.symbol, error.what());
    failed.served = connection_ && connection_->Alive() && error.symbol != "not-prepared";
    if (committing_ && !error.definite) {
      failed.outcome = Outcome::kInfo;
    } else if (!answers_.is_null() && IsConflict(error.symbol)) {
      Record(nullptr);
      failed.observed = std::move(answers_);
    }
    return failed;
  }

  asio::awaitable<Dialect> AskDialect() {
    if (database_.statements.postgres) co_return Dialect::kPostgres;
    const SqlResult result = co_await connection_->Run("SELECT VERSION()");
    const bool mariadb = result.rows.at(0).at(0).value_or("").contains("MariaDB");
    co_return mariadb ? Dialect::kMariadb : Dialect::kMysql;
  }

  asio::awaitable<void> Commit() {
    if (!database_.confirmation.empty())
      co_await connection_->Run("SELECT " + database_.confirmation);
    committing_ = true;
    co_await connection_->Run("COMMIT");
  }

  asio::awaitable<Completion> OnTable(const Invocation& invocation, SqlTable table) {
    table.dialect = *dialect_;
    Json answer;
    if (invocation.f == "create") {
      committing_ = true;
      const int drop = invocation.value.value("drop", 0);
      answer = co_await CreateTable(*connection_, table, drop);
    } else {
      answer = co_await DumpTable(*connection_, table);
      co_await Commit();
    }
    co_return Succeeded(std::move(answer));
  }

  asio::awaitable<Json> Execute(const SqlText& text, const Statement& statement, int tag) {
    try {
      const SqlResult result = co_await RunEach(*connection_, text.Of(statement, tag));
      co_return ResultJson(statement, text.dialect, result);
    } catch (const StoreError& error) {
      if (statement.verb != Verb::kCatch || error.symbol != "duplicate-key") throw;
    }
    if (text.dialect == Dialect::kPostgres) co_await connection_->Run(SqlText::kAfterCaught);
    co_return Json(0);
  }

  asio::awaitable<Completion> Transact(const Transaction& transaction, std::optional<Seat>& seat) {
    const SqlText text{*dialect_, transaction.features, TableName(transaction.table)};
    asio::steady_timer pause(co_await asio::this_coro::executor);
    answers_ = Json::object();
    for (int i = 0; i < std::ssize(transaction.statements); ++i) {
      const Statement& statement = transaction.statements[i];
      if (i > 0 && transaction.pause > 0) {
        pause.expires_after(std::chrono::milliseconds(transaction.pause));
        co_await pause.async_wait(asio::use_awaitable);
      }
      if (seat) co_await seat->Await(transaction.turns[i]);
      begin_ = Microseconds();
      committing_ = statement.Alone();
      if (i == 0 && !committing_) {
        const bool script = seat && !transaction.isolation.empty();
        if (script) seat->Hold();
        co_await RunEach(*connection_, text.Begin(transaction.isolation));
        if (script) seat->Release();
      }
      Json result;
      if (statement.verb == Verb::kCommit) {
        co_await Commit();
      } else {
        result = co_await Execute(text, statement, transaction.number * kTagsOfTransaction + i);
      }
      Record(std::move(result));
    }
    if (committing_) co_return Succeeded(std::move(answers_));
    Completion rolled_back = Refused("rolled-back", "as planned");
    rolled_back.observed = std::move(answers_);
    co_return rolled_back;
  }

  const SqlDatabase database_;
  std::unique_ptr<SqlConnection> connection_;
  std::optional<Dialect> dialect_;
  // Of the current operation.
  std::chrono::steady_clock::time_point called_;
  int64_t begin_ = 0;  // of its current statement
  Json answers_;
  bool committing_ = false;
};

}  // namespace
}  // namespace predicates

std::unique_ptr<Client> MakePredicateClient(SqlDatabase database) {
  return std::make_unique<predicates::PredicateClient>(std::move(database));
}

}  // namespace cleave
