// Tests the clients of SQL databases against servers that fail by script: which outcomes are
// definite, and which are not.
#include "targets/sql/client.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "targets/mariadb/clients.h"
#include "targets/mariadb/server_messages.h"
#include "targets/postgres/clients.h"
#include "targets/postgres/server_messages.h"
#include "targets/testing/bad_server.h"
#include "targets/testing/run_awaitable.h"
#include "targets/testing/target_test_fixture.h"

namespace cleave {
namespace {

using namespace std::chrono_literals;
using testing::HasSubstr;
using Script = BadServer::Script;

const std::string kLost;  // closes the connection instead of answering

struct SqlFailure {
  Script answers;  // to the statement, and to the ROLLBACK unless the connection is lost
  std::string symbol;
  /// The outcome of an operation that was committing.
  Outcome outcome = Outcome::kFail;
};

/// What a database's server sends.
struct SqlMessages {
  std::string greeting;  // to each connection, before its first request
  Script connected;      // the answers to connecting
  std::string begun, inserted, committed, rolled_back;
  std::string written;     // the answer to a statement that is a transaction of its own
  std::string last_words;  // to an idle connection that the server closes
  std::vector<std::pair<Script, std::string>> refusals;  // of connections, with their symbols
  std::vector<SqlFailure> failures;                      // of statements
  std::function<std::unique_ptr<Client>(const std::string& interface, const BadServer&)> open;
};

SqlMessages PostgresMessages(bool confirm_reads = false) {
  using namespace postgres_messages;
  SqlMessages sent;
  sent.connected = {Greeting()};
  sent.begun = Done("BEGIN", 'T');
  sent.inserted = Done("INSERT 0 1", 'T');
  sent.committed = Done("COMMIT", 'I');
  sent.rolled_back = Done("ROLLBACK", 'I');
  sent.written = Done("INSERT 0 1", 'I');
  sent.last_words = Fatal("57P01");
  sent.refusals = {{{Fatal("57P03")}, "starting-up"},
                   {{Fatal("53300")}, "too-many-connections"},
                   {{kLost}, "connection-failed"}};
  sent.failures = {{{kLost}, "connection-closed", Outcome::kInfo},
                   {{"what?"}, "connection-closed", Outcome::kInfo},
                   {{Fatal("57P01")}, "terminated", Outcome::kInfo},
                   {{Fatal("57P02")}, "crashed", Outcome::kInfo},
                   {{Error("PANIC", "53100")}, "disk-full", Outcome::kInfo},
                   {{Fatal("40001")}, "serialization-failure", Outcome::kInfo},
                   {{Failed("53100", 'E'), sent.rolled_back}, "disk-full"},
                   {{Failed("40001", 'E'), sent.rolled_back}, "serialization-failure"},
                   {{Failed("40P01", 'E'), sent.rolled_back}, "deadlock"},
                   {{Failed("25006", 'E'), sent.rolled_back}, "read-only"}};
  sent.open = [confirm_reads](const std::string& interface, const BadServer& server) {
    PostgresClientOptions options;
    options.interface = interface;
    options.server = AddressOf(server);
    options.confirm_reads = confirm_reads;
    return MakePostgresClient(options);
  };
  return sent;
}

SqlMessages MariadbMessages() {
  using namespace mariadb_messages;
  SqlMessages sent;
  sent.greeting = mariadb_messages::Greeting();
  sent.connected = {Fine(false, 2), Fine(false)};  // the login, and the isolation level
  sent.begun = sent.inserted = Fine(true);
  sent.committed = sent.rolled_back = sent.written = Fine(false);
  sent.last_words = Failure(1927, 0);
  sent.refusals = {{{kLost}, "connection-closed"},
                   {{Failure(1040, 2)}, "too-many-connections"},
                   {{Fine(false, 2), kLost}, "connection-closed"}};
  sent.failures = {{{kLost}, "connection-closed", Outcome::kInfo},
                   {{Failure(1053)}, "shutdown", Outcome::kInfo},
                   {{Failure(1927)}, "connection-killed", Outcome::kInfo},
                   {{Failure(1105), sent.rolled_back}, "error-1105", Outcome::kInfo},
                   {{Failure(1180), sent.rolled_back}, "error-during-commit", Outcome::kInfo},
                   {{Failure(1047), sent.rolled_back}, "not-prepared"},
                   {{Failure(1062), sent.rolled_back}, "duplicate-key"},
                   {{Failure(1205), sent.rolled_back}, "lock-wait-timeout"},
                   {{Failure(1213), sent.rolled_back}, "deadlock"},
                   {{Failure(1290), sent.rolled_back}, "read-only"}};
  sent.open = [](const std::string& interface, const BadServer& server) {
    MariadbServer address;
    address.address = "127.0.0.1";
    address.port = server.port();
    return MakeMariadbClient(interface, address);
  };
  return sent;
}

class SqlClientFixture : public testing::Test {
 protected:
  explicit SqlClientFixture(SqlMessages sent) : sent_(std::move(sent)) {}

  /// The answers to connecting, and then these.
  Script Connected(const Script& answers, const Script& last = {}) const {
    Script script = sent_.connected;
    for (const Script* part : {&answers, &last}) {
      script.insert(script.end(), part->begin(), part->end());
    }
    return script;
  }
  void Open(const std::string& interface, std::vector<Script> scripts) {
    client_.reset();
    server_.emplace(io_, std::move(scripts), sent_.greeting);
    client_ = sent_.open(interface, *server_);
  }
  Completion Invoke(const std::string& f, const Json& value) {
    return RunOperation(io_, *client_, f, value, "k");
  }
  /// Invokes an operation whose deadline comes once the server has fallen silent. Returns nullopt
  /// when the client let the cancellation through.
  std::optional<Completion> UntilDeadline(const std::string& f, const Json& value) {
    return InvokeUntilDeadline(io_, *client_, f, value, 1ms, [this] { return server_->silent(); });
  }
  /// Runs a transaction that appends. The answers are to BEGIN, INSERT, COMMIT, ….
  Completion Append(const Script& answers, const Script& last = {}) {
    Open("append", {Connected(answers, last)});
    return Invoke("txn", kAppend);
  }
  Completion Write(const Script& answers) {
    Open("register", {Connected(answers)});
    return Invoke("write", 1);
  }

  const Json kAppend = Json::array({{"append", "x", 1}});
  const Json kReadOnly = Json::array({{"r", "x", nullptr}});
  const SqlMessages sent_;
  asio::io_context io_;
  std::optional<BadServer> server_;
  std::unique_ptr<Client> client_;
};

class SqlClientTest : public SqlClientFixture, public testing::WithParamInterface<std::string> {
 protected:
  SqlClientTest()
      : SqlClientFixture(GetParam() == "postgres" ? PostgresMessages() : MariadbMessages()) {}
};

INSTANTIATE_TEST_SUITE_P(Databases, SqlClientTest, testing::Values("postgres", "mariadb"),
                         [](const auto& info) { return info.param; });

TEST_P(SqlClientTest, ATransactionSucceedsWhenItsCommitDoes) {
  ExpectOutcome(Append({sent_.begun, sent_.inserted, sent_.committed}), Outcome::kOk, "");
}

TEST_P(SqlClientTest, AnErrorBeforeTheCommitIsADefiniteFailure) {
  for (const auto& [answers, symbol] : sent_.refusals) {
    Open("append", {answers});
    ExpectOutcome(Invoke("txn", kAppend), Outcome::kFail, symbol);
    Open("register", {answers});
    ExpectOutcome(Invoke("write", 1), Outcome::kFail, symbol);
  }
  ExpectOutcome(Append({kLost}), Outcome::kFail, "connection-closed");
  for (const SqlFailure& failure : sent_.failures) {
    ExpectOutcome(Append({sent_.begun}, failure.answers), Outcome::kFail, failure.symbol);
  }
}

TEST_P(SqlClientTest, ACommitFailsOnlyWhenTheErrorSaysThatItHadNoEffect) {
  for (const SqlFailure& failure : sent_.failures) {
    ExpectOutcome(Append({sent_.begun, sent_.inserted}, failure.answers), failure.outcome,
                  failure.symbol);
  }
}

TEST_P(SqlClientTest, ASingleStatementMayCommitAsSoonAsItIsSent) {
  ExpectOutcome(Write({sent_.written}), Outcome::kOk, "");
  for (const SqlFailure& failure : sent_.failures) {
    ExpectOutcome(Write(failure.answers), failure.outcome, failure.symbol);
  }
}

TEST_P(SqlClientTest, AReadWithoutAnAnswerFails) {
  Open("register", {Connected({kLost})});
  ExpectOutcome(Invoke("read", nullptr), Outcome::kFail, "connection-closed");
  Open("append", {Connected({sent_.begun, sent_.begun, kLost})});
  ExpectOutcome(Invoke("txn", kReadOnly), Outcome::kFail, "connection-closed");
}

TEST_P(SqlClientTest, ARefusedConnectionFails) {
  Open("register", {});
  RunAwaitable(io_, [](asio::io_context& io) -> asio::awaitable<void> {
    asio::steady_timer closed(io, 10ms);
    co_await closed.async_wait(asio::use_awaitable);
  }(io_));
  const Completion refused = Invoke("write", 1);
  ExpectOutcome(refused, Outcome::kFail, "connection-refused");
  EXPECT_FALSE(refused.served) << "the process does not wait";
}

TEST_P(SqlClientTest, ADeadlineBeforeTheCommitFailsTheOperationAndALaterOnePassesThrough) {
  Open("append", {{"never"}});
  ExpectOutcome(UntilDeadline("txn", kAppend).value(), Outcome::kFail, "timeout");
  Open("append", {Connected({sent_.begun, "never"})});
  ExpectOutcome(UntilDeadline("txn", kAppend).value(), Outcome::kFail, "timeout");
  Open("append", {Connected({sent_.begun, sent_.inserted, "never"})});
  EXPECT_EQ(UntilDeadline("txn", kAppend), std::nullopt);
  Open("register", {Connected({"never"})});
  EXPECT_EQ(UntilDeadline("write", 1), std::nullopt);
}

TEST_P(SqlClientTest, ADeadlineDuringTheRollbackLeavesTheTransactionFailed) {
  const SqlFailure& refused = sent_.failures.back();
  Open("append", {Connected({sent_.begun, refused.answers[0], "never"})});
  ExpectOutcome(UntilDeadline("txn", kAppend).value(), Outcome::kFail, refused.symbol);
}

TEST_P(SqlClientTest, TheNextOperationReconnectsAndTheLostOneIsNotRepeated) {
  Open("register", {Connected({kLost}), Connected({sent_.written})});
  ExpectOutcome(Invoke("write", 1), Outcome::kInfo, "connection-closed");
  EXPECT_EQ(server_->accepted(), 1);
  ExpectOutcome(Invoke("write", 2), Outcome::kOk, "");
  EXPECT_EQ(server_->accepted(), 2);
}

TEST_P(SqlClientTest, AConnectionThatWasClosedWhileIdleIsNotUsed) {
  Open("register", {Connected({sent_.written + sent_.last_words}), Connected({sent_.written})});
  ExpectOutcome(Invoke("write", 1), Outcome::kOk, "");
  ExpectOutcome(Invoke("write", 2), Outcome::kOk, "");
  EXPECT_EQ(server_->accepted(), 2);
}

TEST_P(SqlClientTest, AfterAFailureTheTransactionIsRolledBackAndTheConnectionKept) {
  const SqlFailure& refused = sent_.failures.back();
  Open("append", {Connected({sent_.begun, refused.answers[0], sent_.rolled_back, sent_.begun,
                             sent_.inserted, sent_.committed})});
  const Completion failed = Invoke("txn", kAppend);
  ExpectOutcome(failed, Outcome::kFail, refused.symbol);
  EXPECT_TRUE(failed.served) << "the process waits, although its node works";
  EXPECT_THAT(server_->requests().back(), HasSubstr("ROLLBACK"));
  ExpectOutcome(Invoke("txn", kAppend), Outcome::kOk, "");
  EXPECT_EQ(server_->accepted(), 1);
}

TEST_P(SqlClientTest, ACommitOfRowsFailsOnlyWhenTheErrorSaysThatItHadNoEffect) {
  for (const SqlFailure& failure : sent_.failures) {
    Open("rows", {Connected({sent_.begun, sent_.inserted, sent_.inserted}, failure.answers)});
    ExpectOutcome(Invoke("write", 1), failure.outcome, failure.symbol);
    Open("rows", {Connected({sent_.begun}, failure.answers)});
    ExpectOutcome(Invoke("insert", 1), Outcome::kFail, failure.symbol);
  }
}

TEST_P(SqlClientTest, ADeadlineWhileATransactionStaysOpenFailsItBeforeThePayment) {
  Open("rows", {Connected({sent_.begun, sent_.inserted, "never"})});
  ExpectOutcome(InvokeUntilDeadline(io_, *client_, "write", 10, 20ms).value(), Outcome::kFail,
                "timeout");
  for (const std::string& request : server_->requests()) {
    EXPECT_THAT(request, testing::Not(HasSubstr("bank.payments")));
  }
}

class PostgresClientTest : public SqlClientFixture {
 protected:
  PostgresClientTest() : SqlClientFixture(PostgresMessages(true)) {}
};

TEST_F(PostgresClientTest, AConfirmedReadWaitsForTheStandby) {
  const auto reads = [this](const std::string& interface, const std::string& f, const Json& value,
                            const Script& answers) {
    Open(interface, {Connected(answers)});
    EXPECT_EQ(Invoke(f, value).outcome, Outcome::kOk) << interface;
    std::string asked;
    for (const std::string& request : server_->requests()) asked += request;
    return asked;
  };
  const auto confirms = HasSubstr("pg_logical_emit_message(true, ");
  const std::string one = postgres_messages::Row("1");
  EXPECT_THAT(reads("register", "read", nullptr, {one}), confirms);
  EXPECT_THAT(reads("set", "read", nullptr, {one}), confirms);
  EXPECT_THAT(reads("append", "txn", Json::array(), {sent_.begun, one, sent_.committed}), confirms);
}

TEST_F(PostgresClientTest, ACommitThatIsAnsweredWithRollbackFails) {
  ExpectOutcome(Append({sent_.begun, sent_.inserted, sent_.inserted, sent_.rolled_back}),
                Outcome::kFail, "rolled-back");
}

class MariadbClientTest : public SqlClientFixture {
 protected:
  MariadbClientTest() : SqlClientFixture(MariadbMessages()) {}
};

TEST_F(MariadbClientTest, AValueWithQuotesAndDollarsIsOneLiteral) {
  Open("register", {Connected({sent_.written})});
  ExpectOutcome(Invoke("write", "it's $1"), Outcome::kOk, "");
  EXPECT_THAT(server_->requests().back(), HasSubstr(R"(VALUES ('register/k', '\"it\'s $1\"'))"));
}

}  // namespace
}  // namespace cleave
