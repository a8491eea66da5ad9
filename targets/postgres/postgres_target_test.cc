// Tests a real PostgreSQL server on a loopback address: every function of every client, each
// isolation level, kills and restarts.
#include "targets/postgres/postgres_target.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <fstream>

#include "targets/postgres/connection.h"
#include "targets/postgres/server.h"
#include "targets/testing/target_test_fixture.h"

namespace cleave {
namespace {

using namespace std::chrono_literals;

class PostgresTest : public TargetTestFixture {
 protected:
  PostgresTest() : TargetTestFixture(PostgresTarget(), 60s, {"postgres.log"}) {}

  void SetUp() override { StartNodes(1); }
  /// Stops the server properly, because a killed server leaves its shared memory behind.
  void TearDown() override { Run(OnlyNode().Stop(10s)); }

  Node& OnlyNode() { return NodeOf(0); }
  std::unique_ptr<PostgresConnection> Connect(const std::string& isolation) {
    PostgresServer server;
    server.address = OnlyNode().address();
    server.isolation = isolation;
    return Run(PostgresConnection::Open(server));
  }
  std::string Query(PostgresConnection& connection, const std::string& sql) {
    const SqlResult result = Run(connection.Run(sql));
    return result.rows.empty() ? result.tag : result.rows[0][0].value_or("NULL");
  }
};

TEST_F(PostgresTest, EveryFunctionIsServed) { ExpectUsualOffersToBeServed(); }

// The textbook examples of write skew and lost update, statement by statement.
TEST_F(PostgresTest, EachIsolationLevelRefusesWhatItShould) {
  const auto commits = [this](const std::string& level, const std::string& x, const char* y) {
    const auto one = Connect(level), two = Connect(level);
    EXPECT_EQ(Query(*one, "SHOW transaction_isolation"), level);
    Query(*one,
          "INSERT INTO kv VALUES ('x', '1'), ('y', '1') "
          "ON CONFLICT (key) DO UPDATE SET value = '1'");
    for (auto* connection : {one.get(), two.get()}) {
      Query(*connection, "BEGIN");
      Query(*connection, "SELECT value FROM kv WHERE key IN ('x', 'y')");
    }
    Query(*one, "UPDATE kv SET value = '2' WHERE key = '" + x + "'");
    Query(*one, "COMMIT");
    try {
      Query(*two, std::string("UPDATE kv SET value = '3' WHERE key = '") + y + "'");
      return Query(*two, "COMMIT");
    } catch (const StoreError& error) {
      return error.symbol;
    }
  };
  EXPECT_EQ(commits("read committed", "x", "x"), "COMMIT");  // lost update
  EXPECT_EQ(commits("repeatable read", "x", "x"), "serialization-failure");
  EXPECT_EQ(commits("repeatable read", "x", "y"), "COMMIT");  // write skew
  EXPECT_EQ(commits("serializable", "x", "y"), "serialization-failure");
}

TEST_F(PostgresTest, AClientsIsolationIsSetByTheFlagAndSerializableByDefault) {
  const auto admin = Connect("serializable");
  Query(*admin,
        "CREATE FUNCTION refuse() RETURNS trigger AS $$ BEGIN RAISE EXCEPTION '%', "
        "current_setting('transaction_isolation'); END $$ LANGUAGE plpgsql");
  Query(*admin, "CREATE TRIGGER refuse BEFORE INSERT ON kv EXECUTE FUNCTION refuse()");
  for (const auto& [flag, level] :
       std::map<std::string, std::string>{{"", "serializable"},
                                          {"read-committed", "read committed"},
                                          {"repeatable-read", "repeatable read"},
                                          {"serializable", "serializable"}}) {
    flags_.clear();
    if (!flag.empty()) flags_["isolation"] = flag;
    const Completion refused = Invoke(*Open("append"), "txn", Json::array({{"append", 1, 7}}));
    EXPECT_EQ(refused.outcome, Outcome::kFail);
    EXPECT_THAT(refused.text, testing::HasSubstr("ERROR:  " + level + "\n"));
  }
}

TEST_F(PostgresTest, WithSlowCommitsEveryOtherClientHoldsLocksBetweenItsOperations) {
  flags_["slow-commits"] = "100";
  const auto target = MakeTarget("append");
  const auto quick = target->Open(OnlyNode(), 0), slow = target->Open(OnlyNode(), 1);
  for (const auto* client : {&quick, &slow}) Ok(**client, "txn", Json::array({{"append", 1, 7}}));
  const auto admin = Connect("read committed");
  EXPECT_EQ(Query(*admin,
                  "SELECT array_agg(n) FROM (SELECT count(*) n FROM pg_locks WHERE locktype = "
                  "'advisory' GROUP BY pid) held"),
            "{100}");
}

TEST_F(PostgresTest, AcknowledgedWritesSurviveAKillAndAStop) {
  EXPECT_THAT(target_->Version(), testing::MatchesRegex("[0-9]+\\.[0-9]+.*"));
  ExpectWritesToSurviveAKillAndAStop();
}

TEST_F(PostgresTest, StartsAgainAfterACrashThatLeftItsLockFileEmpty) {
  Run(OnlyNode().Stop(20s));
  std::ofstream(PostgresData(OnlyNode()) / "postmaster.pid").close();
  Run(target_->Start(OnlyNode()));
  AwaitReady();
  EXPECT_EQ(Query(*Connect("serializable"), "SELECT 1"), "1");
}

TEST(PostgresInstallation, AFolderWithoutThePostgresProgramsIsRefusedWithTheMissingName) {
  asio::io_context io;
  LoopbackCluster cluster(1);
  const auto refusal = [&] {
    TargetOptions options;
    options.flags["bin"] = cluster.root();
    const auto target = PostgresTarget().make(options);
    try {
      RunAwaitable(io, target->Prepare(cluster));
    } catch (const std::runtime_error& error) {
      return std::string(error.what());
    }
    return std::string("none");
  };
  EXPECT_THAT(refusal(), testing::HasSubstr("no program `postgres` in " + cluster.root().string()));
  std::ofstream(cluster.root() / "postgres") << "not a program";
  EXPECT_THAT(refusal(), testing::HasSubstr("no program `initdb` in " + cluster.root().string()));
  std::ofstream(cluster.root() / "initdb") << "not a program";
  EXPECT_THAT(refusal(), testing::HasSubstr("every user must be able to read its programs"));
}

TEST_F(PostgresTest, AProbeOfAPausedServerEndsAndSaysNotReady) {
  ExpectAProbeOfAPausedNodeToSayNotReady();
}

class PostgresRowsTest : public PostgresTest {
 protected:
  void SetUp() override { StartNodes(1, MakeTarget("rows")); }
};

TEST_F(PostgresRowsTest, EveryFunctionOfRowsIsServed) { ExpectRowsToBeServed(); }

TEST_F(PostgresRowsTest, AWatchSeesWholeTransactions) { ExpectAWatchToSeeWholeTransactions(); }

TEST_F(PostgresRowsTest, ATableThatAMigrationLostIsLeftOut) {
  Query(*Connect("serializable"), "DROP SCHEMA bank CASCADE");
  const Json seen = Ok(*Open("rows"), "watch", nullptr);
  EXPECT_EQ(seen, ParseJson(R"({"orders":[]})"));
}

TEST_F(PostgresRowsTest, AnInsertFailsWhenTheSequenceIsBehindTheTable) {
  Query(*Connect("serializable"), "INSERT INTO shop.tickets VALUES (1, 100)");
  const auto client = Open("rows");
  ExpectOutcome(Invoke(*client, "insert", 7, 7), Outcome::kFail, "duplicate-key");
  Ok(*client, "insert", 8, 8);
}

TEST_F(PostgresRowsTest, AMigrationCanReplicateAndArchive) {
  const auto admin = Connect("read committed");
  Query(*admin, "SELECT pg_create_logical_replication_slot('moves', 'pgoutput')");
  Query(*admin, "ALTER SYSTEM SET archive_command = 'true'");
  Query(*admin, "SELECT pg_reload_conf()");
  Query(*admin, "SELECT pg_switch_wal()");
  const auto deadline = std::chrono::steady_clock::now() + 60s;
  while (Query(*admin, "SELECT archived_count > 0 FROM pg_stat_archiver") != "t") {
    ASSERT_LT(std::chrono::steady_clock::now(), deadline);
    usleep(20'000);
  }
}

TEST_F(PostgresRowsTest, IsolationIsTheDatabasesOwnDefaultUnlessTheFlagIsGiven) {
  const auto admin = Connect("serializable");
  Query(*admin,
        "CREATE FUNCTION refuse() RETURNS trigger AS $$ BEGIN RAISE EXCEPTION '%', "
        "current_setting('transaction_isolation'); END $$ LANGUAGE plpgsql");
  Query(*admin, "CREATE TRIGGER refuse BEFORE INSERT ON shop.orders EXECUTE FUNCTION refuse()");
  const auto level = [this] { return Invoke(*Open("rows"), "write", 1, 1).text; };
  EXPECT_THAT(level(), testing::HasSubstr("ERROR:  read committed\n"));
  flags_["isolation"] = "serializable";
  EXPECT_THAT(level(), testing::HasSubstr("ERROR:  serializable\n"));
}

TEST(PostgresLog, APanicThatAStandbyQuotesIsNotItsOwn) {
  LoopbackCluster cluster(1);
  PostgresSetup setup;
  setup.installations["n1"] = {};
  const Program program = PostgresProgram(setup, *cluster.nodes()[0], nullptr);
  const auto is_failure = [&program](const std::string& line) {
    return std::any_of(program.failures.begin(), program.failures.end(),
                       [&line](const auto& text) { return line.find(text) != std::string::npos; });
  };
  EXPECT_TRUE(is_failure("03:22:47.541 UTC [29] PANIC:  could not write to log file"));
  EXPECT_FALSE(is_failure("pg_basebackup: error: could not initiate base backup: PANIC:  could"));
  EXPECT_FALSE(is_failure("03:22:47.541 UTC [17] FATAL:  could not receive data: PANIC:  could"));
}

}  // namespace
}  // namespace cleave
