// See client.h. Invariant: committing_ becomes true before the first byte is sent that may commit
// the operation. Until then the operation cannot have happened, whatever error follows, because the
// server rolls back a transaction whose connection ends without a COMMIT.
#include "targets/sql/client.h"

#include <algorithm>
#include <utility>

#include "harness/run/clients/answers.h"
#include "targets/common/client_parts.h"
#include "targets/common/transactions.h"
#include "targets/sql/predicates/predicate_client.h"

namespace cleave {
namespace {

/// Null when there is no value.
Json SqlValue(const SqlResult& result) {
  if (result.rows.empty() || !result.rows[0].at(0)) return nullptr;
  return ParseJson(*result.rows[0][0]);
}

Json SqlCount(const SqlResult& result) {
  Json count = SqlValue(result);
  return count.is_null() ? Json(0) : count;
}

Json SqlElements(const SqlResult& result) {
  std::string list;
  for (const auto& row : result.rows) {
    if (row.at(0)) list += (list.empty() ? "" : ",") + *row[0];
  }
  return ParseJson("[" + list + "]");
}

class SqlClient : public Client, private TransactionalStore {
 public:
  SqlClient(std::string interface, SqlDatabase database)
      : interface_(std::move(interface)),
        database_(std::move(database)),
        sql_(database_.statements) {}

  asio::awaitable<Completion> Invoke(const Invocation& invocation) override {
    Completion failed;
    committing_ = false;
    try {
      // The connection may have been lost since the last operation. That is no failure of this one.
      if (connection_ && !connection_->Idle()) connection_.reset();
      co_await database_.connect(connection_);
      co_return co_await Do(invocation);
    } catch (const StoreError& error) {
      failed = Refused(error.symbol, error.what());
      if (committing_ && !error.definite) failed.outcome = Outcome::kInfo;
      // A node that is not prepared has lost its cluster.
      failed.served = connection_ && connection_->Alive() && error.symbol != "not-prepared";
    } catch (const boost::system::system_error&) {
      // The deadline has passed. Nothing more may be awaited, and nothing needs to be.
      connection_.reset();
      if (committing_) throw;
      co_return Refused("timeout", "cancelled before the commit began");
    }
    co_await Recover();
    co_return failed;
  }

 private:
  asio::awaitable<Completion> Do(const Invocation& invocation) {
    const auto is = [&](const char* interface, const char* f) {
      return interface_ == interface && invocation.f == f;
    };
    if (is("register", "read")) return ReadAlone(sql_.read, invocation, SqlValue);
    if (is("register", "write")) return WriteAlone(sql_.write, invocation);
    if (is("register", "cas")) return sql_.swap ? SwapAlone(invocation) : Swap(invocation);
    // A delete that finds no row has only read, so it needs the same confirmation.
    if (is("register", "delete")) return ReadAlone(sql_.remove, invocation, SqlValue);
    if (UsesSqlStamps(interface_)) return RunOnStamps(invocation);
    if (is("set", "read")) return ReadAlone(sql_.read_elements, invocation, SqlElements);
    if (is("set", "add")) return WriteAlone(sql_.add_element, invocation);
    if (is("counter", "read")) return ReadAlone(sql_.read, invocation, SqlCount);
    if (is("counter", "add")) return WriteAlone(sql_.add_number, invocation);
    if (is("append", "txn") || is("wr", "txn")) return RunMicroOperations(invocation);
    if (interface_ == "rows") return RunOnRows(invocation);
    return ReadModifyWrite(invocation);
  }

  asio::awaitable<Completion> ReadAlone(const char* sql, const Invocation& invocation,
                                        Json (*parse)(const SqlResult&)) {
    const std::string key = StoreKey(interface_, invocation.key);
    const SqlResult result = co_await RunConfirmed(sql, {key});
    co_return Succeeded(parse(result));
  }
  asio::awaitable<Completion> WriteAlone(const char* sql, const Invocation& invocation) {
    const std::string key = StoreKey(interface_, invocation.key);
    committing_ = true;
    co_await Run(sql, {key, DumpJson(invocation.value)});
    co_return Succeeded(nullptr);
  }

  asio::awaitable<Completion> SwapAlone(const Invocation& invocation) {
    const Json &from = invocation.value.at(0), &to = invocation.value.at(1);
    std::vector<std::string> parameters = {StoreKey(interface_, invocation.key)};
    if (!from.is_null()) parameters.push_back(DumpJson(from));
    parameters.push_back(DumpJson(to));
    const char* sql = from.is_null() ? sql_.swap_absent : sql_.swap;
    const SqlResult result = co_await RunConfirmed(sql, parameters);
    if (result.rows.at(0).at(1) == "t") co_return Succeeded(nullptr);
    Json seen = SqlValue(result);
    // If both are equal, another transaction changed the value after the statement began. Then
    // `seen` is not the value that did not match.
    co_return seen == from ? Refused("mismatch") : Mismatch(std::move(seen));
  }
  /// Reads, compares and writes in one transaction, as applications do.
  asio::awaitable<Completion> Swap(const Invocation& invocation) {
    const std::string key = StoreKey(interface_, invocation.key);
    co_await Begin();
    std::string read = sql_.read;
    if (sql_.lock_to_swap) read += " FOR UPDATE";
    const SqlResult row = co_await Run(read, {key});
    Json seen = SqlValue(row);
    if (seen != invocation.value.at(0)) {
      co_await Rollback();
      co_return Mismatch(std::move(seen));
    }
    co_await Write(key, invocation.value.at(1));
    co_await Commit();
    co_return Succeeded(nullptr);
  }

  /// "append" and "wr": one statement for each micro-operation, in order.
  asio::awaitable<Completion> RunMicroOperations(const Invocation& invocation) {
    Json operations = invocation.value;
    co_await Run(IsRead(invocation.f, operations) ? sql_.begin_to_read : sql_.begin);
    for (Json& op : operations) {
      const std::string f = op.at(0), key = StoreKey(interface_, op.at(1));
      if (f == "r") {
        const char* sql = interface_ == "append" ? sql_.read_list : sql_.read;
        const SqlResult result = co_await Run(sql, {key});
        op.at(2) = SqlValue(result);
      } else if (f == "w" || f == "append") {
        co_await Run(f == "w" ? sql_.write : sql_.append, {key, DumpJson(op.at(2))});
      } else {
        ThrowUnknownFunction(interface_, f);
      }
    }
    co_await Commit();
    co_return Succeeded(std::move(operations));
  }

  asio::awaitable<Completion> RunOnStamps(const Invocation& invocation) {
    co_await Run(invocation.f == "read" ? sql_.begin_to_read : sql_.begin);
    Json result = co_await RunOnSqlStamps(*connection_, sql_.stamps, invocation);
    co_await Commit();
    co_return Succeeded(std::move(result));
  }

  asio::awaitable<Completion> RunOnRows(const Invocation& invocation) {
    Json seen = co_await RunOnSqlRows(*connection_, sql_.rows, invocation);
    co_await Commit();
    co_return Succeeded(std::move(seen));
  }

  /// "bank" and "g2": reads each key, computes the new values here, and writes those that changed.
  asio::awaitable<Completion> ReadModifyWrite(const Invocation& invocation) {
    const StoreTransaction transaction = MakeTransaction(interface_, invocation);
    co_return co_await RunInTransaction(transaction, *this);
  }

  asio::awaitable<void> Begin() override { co_await Run(sql_.begin); }
  asio::awaitable<Json> Read(std::string key) override {
    const SqlResult result = co_await Run(sql_.read, {std::move(key)});
    co_return SqlValue(result);
  }
  asio::awaitable<void> Write(std::string key, Json value) override {
    co_await Run(sql_.write, {std::move(key), DumpJson(value)});
  }
  asio::awaitable<void> Commit() override {
    if (!database_.confirmation.empty()) co_await Run("SELECT " + database_.confirmation);
    committing_ = true;
    co_await Run("COMMIT");
  }
  asio::awaitable<void> Rollback() override { co_await Run("ROLLBACK"); }

  asio::awaitable<SqlResult> Run(std::string sql, std::vector<std::string> parameters = {}) {
    return connection_->Run(std::move(sql), std::move(parameters));
  }
  /// Runs a reading statement that is a transaction of its own. It may see a commit that the other
  /// servers do not have yet. The statement ends with its list of columns, which gets another one.
  asio::awaitable<SqlResult> RunConfirmed(std::string sql, std::vector<std::string> parameters) {
    if (!database_.confirmation.empty()) sql += ", " + database_.confirmation;
    committing_ = true;
    return Run(std::move(sql), std::move(parameters));
  }

  /// Cleans up after a failed operation: rolls back the transaction, or drops a lost connection.
  asio::awaitable<void> Recover() {
    try {
      if (connection_ && !connection_->Alive()) connection_.reset();
      if (connection_ && connection_->InTransaction()) co_await Rollback();
    } catch (const std::exception&) {  // the connection is lost now, or the deadline has passed
      connection_.reset();
    }
  }

  const std::string interface_;
  const SqlDatabase database_;
  const SqlStatements& sql_;
  std::unique_ptr<SqlConnection> connection_;
  bool committing_ = false;
};

}  // namespace

std::vector<Offer> SqlOffers() {
  std::vector<Offer> offers = OffersWithDeletesAndIds();
  offers.push_back({"monotonic", {"add", "read"}});
  offers.push_back({"rows", {"write", "insert", "scan", "watch", "alter"}});
  return offers;
}

TargetFlag IsolationFlag() {
  return {"isolation",
          "the isolation level of all transactions",
          {"serializable", "repeatable-read", "read-committed", "read-uncommitted"}};
}

std::string IsolationOf(const TargetOptions& options, const std::string& usual) {
  const bool keeps_usual = options.interface == "rows" || options.for_application;
  std::string level = options.Flag("isolation", keeps_usual ? usual : "serializable");
  std::replace(level.begin(), level.end(), '-', ' ');
  return level;
}

asio::awaitable<void> MakeSqlTables(SqlConnection& connection, const SqlStatements& statements,
                                    std::string interface) {
  if (interface == "rows") co_return co_await MakeSqlRows(connection, statements.rows);
  if (UsesSqlStamps(interface)) co_await connection.Run(statements.stamps.create);
  co_await connection.Run(statements.create_kv);
  co_await connection.Run(statements.create_elements);
}

std::unique_ptr<Client> MakeSqlClient(const std::string& interface, SqlDatabase database) {
  if (interface == "sql") return MakePredicateClient(std::move(database));
  return std::make_unique<SqlClient>(interface, std::move(database));
}

}  // namespace cleave
