// Tests a real MariaDB server on a loopback address: every function of every client, each isolation
// level, kills and restarts.
#include "targets/mariadb/mariadb_target.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <filesystem>

#include "targets/mariadb/connection.h"
#include "targets/testing/target_test_fixture.h"

namespace cleave {
namespace {

using namespace std::chrono_literals;

class MariadbTest : public TargetTestFixture {
 protected:
  MariadbTest() : TargetTestFixture(MariadbTarget(), 60s, {"install.log", "mariadb.log"}) {}

  void SetUp() override { StartNodes(1); }

  std::unique_ptr<MariadbConnection> Connect(const std::string& isolation = "SERIALIZABLE") {
    MariadbServer server;
    server.address = NodeOf(0).address();
    server.isolation = isolation;
    return Run(MariadbConnection::Open(server));
  }
  std::string Query(MariadbConnection& connection, const std::string& sql) {
    const SqlResult result = Run(connection.Run(sql));
    return result.rows.empty() ? "" : result.rows[0][0].value_or("NULL");
  }
};

TEST_F(MariadbTest, EveryFunctionIsServed) {
  ExpectUsualOffersToBeServed();
  const auto client = Open("register");
  Ok(*client, "write", "it's \\ \"quoted\"", "it's \\ \"quoted\"");
  EXPECT_EQ(Ok(*client, "read", nullptr, "it's \\ \"quoted\""), Json("it's \\ \"quoted\""));
}

// The textbook examples of lost update and write skew. Both transactions read x and y, the first
// one writes x and commits, and the second one then writes `key`. Returns what becomes of the
// second transaction.
TEST_F(MariadbTest, EachIsolationLevelRefusesWhatItShould) {
  const auto commits = [this](const std::string& level, const char* key) {
    const auto one = Connect(level), two = Connect(level);
    Query(*one, "INSERT INTO kv VALUES ('x', '1'), ('y', '1') ON DUPLICATE KEY UPDATE value = '1'");
    for (auto* connection : {one.get(), two.get()}) {
      Query(*connection, "START TRANSACTION");
      Query(*connection, "SELECT value FROM kv WHERE k IN ('x', 'y')");
    }
    try {
      Query(*one, "UPDATE kv SET value = '2' WHERE k = 'x'");
      Query(*one, "COMMIT");
      Query(*two, std::string("UPDATE kv SET value = '3' WHERE k = '") + key + "'");
      Query(*two, "COMMIT");
    } catch (const StoreError& error) {
      return error.symbol;
    }
    return std::string("committed");
  };
  EXPECT_EQ(commits("READ COMMITTED", "x"), "committed");  // lost update
  // From MariaDB 11.6 on, this setting is on by default and prevents the lost update.
  const bool snapshots =
      Query(*Connect(),
            "SELECT count(*) FROM information_schema.global_variables "
            "WHERE variable_name = 'innodb_snapshot_isolation' AND variable_value = 'ON'") == "1";
  EXPECT_EQ(commits("REPEATABLE READ", "x"), snapshots ? "record-changed" : "committed");
  EXPECT_EQ(commits("REPEATABLE READ", "y"), "committed");  // write skew
  // Both transactions have locked what they read, so the first one waits for the second one until
  // its time is over.
  EXPECT_EQ(commits("SERIALIZABLE", "x"), "lock-wait-timeout");
}

TEST_F(MariadbTest, AClientsIsolationIsSetByTheFlagAndSerializableByDefault) {
  const auto admin = Connect();
  Query(*admin,
        "CREATE TRIGGER refuse BEFORE INSERT ON kv FOR EACH ROW "
        "SIGNAL SQLSTATE '45000' SET MESSAGE_TEXT = @@tx_isolation");
  for (const auto& [flag, level] :
       std::map<std::string, std::string>{{"", "SERIALIZABLE"},
                                          {"read-committed", "READ-COMMITTED"},
                                          {"repeatable-read", "REPEATABLE-READ"},
                                          {"serializable", "SERIALIZABLE"}}) {
    flags_.clear();
    if (!flag.empty()) flags_["isolation"] = flag;
    const Completion refused = Invoke(*Open("append"), "txn", Json::array({{"append", 1, 7}}));
    EXPECT_EQ(refused.outcome, Outcome::kFail);
    EXPECT_EQ(refused.text, level);
  }
}

TEST_F(MariadbTest, AfterATimeoutTheTransactionIsRolledBackAndTheClientContinues) {
  const auto client = Open("append");
  Ok(*client, "txn", Json::array({{"append", "x", 1}}));
  const auto other = Connect();
  Query(*other, "START TRANSACTION");
  Query(*other, "SELECT value FROM kv WHERE k = 'append/x' FOR UPDATE");
  const Json both = {{"append", "y", 2}, {"append", "x", 2}};
  const Completion waited = Invoke(*client, "txn", both);
  EXPECT_EQ(waited.outcome, Outcome::kFail);
  EXPECT_EQ(waited.error, "lock-wait-timeout");
  Query(*other, "ROLLBACK");
  EXPECT_EQ(Ok(*client, "txn", Json::array({{"r", "y", nullptr}}))[0][2], Json(nullptr));
}

TEST_F(MariadbTest, AcknowledgedWritesSurviveAKillAndAStop) {
  EXPECT_THAT(target_->Version(), testing::MatchesRegex("[0-9]+\\.[0-9]+.*"));
  ExpectWritesToSurviveAKillAndAStop();
}

TEST_F(MariadbTest, AProbeOfAPausedServerEndsAndSaysNotReady) {
  ExpectAProbeOfAPausedNodeToSayNotReady();
}

class MariadbRowsTest : public MariadbTest {
 protected:
  void SetUp() override { StartNodes(1, MakeTarget("rows")); }
};

TEST_F(MariadbRowsTest, EveryFunctionOfRowsIsServed) { ExpectRowsToBeServed(); }

TEST_F(MariadbRowsTest, AWatchSeesWholeTransactions) { ExpectAWatchToSeeWholeTransactions(); }

TEST_F(MariadbRowsTest, MaintenanceReachesTheTablesOfOtherDatabases) {
  const auto admin = Connect();
  Query(*admin, "DELETE FROM mysql.innodb_table_stats");
  Run(target_->Act({.name = "analyze", .summary = ""}, NodeOf(0), false));
  EXPECT_EQ(Query(*admin, "SELECT COUNT(DISTINCT database_name) FROM mysql.innodb_table_stats"),
            "2");
}

TEST_F(MariadbRowsTest, ATableThatAMigrationLostIsLeftOut) {
  Query(*Connect(), "DROP DATABASE bank");
  const Json seen = Ok(*Open("rows"), "watch", nullptr);
  EXPECT_EQ(seen, ParseJson(R"({"orders":[]})"));
}

TEST_F(MariadbRowsTest, TheBinaryLogTellsEverythingAndLiesInTheDataDirectory) {
  Ok(*Open("rows"), "write", 1, 1);
  const auto admin = Connect();
  EXPECT_EQ(Query(*admin, "SELECT CONCAT(@@binlog_format, @@sync_binlog, @@log_bin)"), "ROW1ON");
  const std::string data = target_->Access(NodeOf(0)).at("DATA");
  EXPECT_TRUE(std::filesystem::exists(data + "/" + Query(*admin, "SHOW BINARY LOGS")));
}

TEST_F(MariadbRowsTest, IsolationIsTheDatabasesOwnDefaultUnlessTheFlagIsGiven) {
  Query(*Connect(),
        "CREATE TRIGGER shop.refuse BEFORE INSERT ON shop.orders FOR EACH ROW "
        "SIGNAL SQLSTATE '45000' SET MESSAGE_TEXT = @@tx_isolation");
  EXPECT_EQ(Invoke(*Open("rows"), "write", 1, 1).text, "REPEATABLE-READ");
  flags_["isolation"] = "serializable";
  EXPECT_EQ(Invoke(*Open("rows"), "write", 1, 1).text, "SERIALIZABLE");
}

}  // namespace
}  // namespace cleave
