// Tests a real PostgreSQL server with a standby on loopback addresses, and the operator: which
// server is the primary after one of them was killed or paused, and what a synchronous standby
// holds back. Partitions are tested in harness/tests/whole_runs/end_to_end_test.cc.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <fstream>

#include "targets/postgres/connection.h"
#include "targets/postgres/postgres_target.h"
#include "targets/testing/target_test_fixture.h"

namespace cleave {
namespace {

using namespace std::chrono_literals;
using testing::HasSubstr;

class PostgresStandbyTest : public TargetTestFixture {
 protected:
  PostgresStandbyTest()
      : TargetTestFixture(PostgresTarget(), 60s, {"postgres.log", "operator.log"}) {}

  void Start(const std::string& topology) {
    flags_["topology"] = topology;
    StartNodes(2);
  }
  /// Stops the standby first: without it the operator does nothing.
  void TearDown() override {
    if (!cluster_) return;
    for (const int node : {1, 0}) Run(NodeOf(node).Stop(10s));
  }

  std::unique_ptr<Client> Open(int node) { return target_->Open(NodeOf(node), 0); }
  void AwaitPrimary(const std::string& name) {
    const auto deadline = std::chrono::steady_clock::now() + 60s;
    while (Run(target_->Leader()) != name) {
      ASSERT_LT(std::chrono::steady_clock::now(), deadline) << OperatorLog();
      Wait(50ms);
    }
  }
  /// Waits while the operator continues to work.
  void Wait(std::chrono::milliseconds time) {
    RunAwaitable(io_, [](std::chrono::milliseconds wait) -> asio::awaitable<void> {
      asio::steady_timer timer(co_await asio::this_coro::executor, wait);
      co_await timer.async_wait(asio::use_awaitable);
    }(time));
  }
  /// Sends a signal to the programs that copy a server.
  static void SignalCopies(int signal) {
    for (const pid_t pid : ProcessTree(getpid())) {
      std::ifstream command("/proc/" + std::to_string(pid) + "/cmdline");
      std::string program;
      std::getline(command, program, '\0');
      if (program.ends_with("/pg_basebackup")) kill(pid, signal);
    }
  }
  std::string OperatorLog() const { return cluster_->Log(0, "operator.log"); }
  /// Whether the operation succeeds before a deadline, at which the client is cancelled.
  bool IsOkInTime(Client& client, const std::string& f, const Json& value) {
    const auto answer = InvokeUntilDeadline(io_, client, f, value, 1s);
    return answer && answer->outcome == Outcome::kOk;
  }
  /// Asks the node's server directly, without a client.
  std::string Query(int node, const std::string& sql) {
    PostgresServer server;
    server.address = NodeOf(node).address();
    server.isolation = kIsolationOfStandbys;
    const auto connection = Run(PostgresConnection::Open(server));
    const SqlResult result = Run(connection->Run(sql));
    return result.rows.empty() ? "nothing" : result.rows[0][0].value_or("NULL");
  }
};

/// Calls Start, and returns from the test when PostgreSQL is not installed.
#define START_POSTGRES(topology) \
  Start(topology);               \
  if (IsSkipped() || HasFatalFailure()) return

TEST_F(PostgresStandbyTest, TheStandbyFollowsAndClientsOfBothNodesAreServedByThePrimary) {
  START_POSTGRES("standby");
  Ok(*Open(1), "write", 5, "k");
  EXPECT_EQ(Ok(*Open(0), "read", nullptr, "k"), Json(5));
  EXPECT_EQ(Query(0, "SELECT pg_is_in_recovery()"), "f");
  EXPECT_EQ(Query(1, "SELECT pg_is_in_recovery()"), "t");
  EXPECT_EQ(Query(0, "SELECT application_name || ' ' || sync_state FROM pg_stat_replication"),
            "n2 async");
  Wait(1500ms);  // the operator has looked once and found nothing to do
  EXPECT_EQ(OperatorLog(), "");
  EXPECT_EQ(Run(target_->Leader()), "n1");
}

TEST_F(PostgresStandbyTest, AKilledPrimaryIsReplacedAndFollowsAfterItsRestart) {
  START_POSTGRES("sync-standby");
  Ok(*Open(0), "write", 1, "k");
  Run(NodeOf(0).Kill());
  EXPECT_EQ(Invoke(*Open(0), "read", nullptr, "k").error, "connection-refused");
  AwaitPrimary("n2");
  Run(target_->Start(NodeOf(0)));
  for (const int node : {0, 1}) AwaitReady(node);
  EXPECT_EQ(Ok(*Open(0), "read", nullptr, "k"), Json(1));
  Ok(*Open(1), "write", 2, "k");
  EXPECT_EQ(Query(0, "SELECT pg_is_in_recovery()"), "t");
  EXPECT_THAT(OperatorLog(), HasSubstr(" UTC n2 is promoted"));
}

TEST_F(PostgresStandbyTest, AStandbyIsNotReadyUntilItCouldTakeOver) {
  flags_["topology"] = "standby";
  LaunchNodes(2, MakeTarget("register"));
  if (IsSkipped()) return;
  const auto streams = [this] {
    try {
      return Query(1, "SELECT status FROM pg_stat_wal_receiver") == "streaming";
    } catch (const StoreError&) {
      return false;  // It is still starting.
    }
  };
  const auto deadline = std::chrono::steady_clock::now() + 60s;
  while (!streams()) {
    ASSERT_LT(std::chrono::steady_clock::now(), deadline);
    Wait(20ms);
  }
  // The primary gets its tables, and the operator's extension, when it is first found ready.
  Query(1, "SELECT pg_wal_replay_pause()");
  AwaitReady(0);
  EXPECT_FALSE(Ready(1));
  Query(1, "SELECT pg_wal_replay_resume()");
  AwaitReady(1);
  Run(NodeOf(0).Kill());
  AwaitPrimary("n2");
  AwaitReady(1);
  Ok(*Open(1), "write", 1, "k");
}

TEST_F(PostgresStandbyTest, AnEmptyNodeInThePlaceOfThePrimaryFollowsTheOther) {
  START_POSTGRES("sync-standby");
  Ok(*Open(0), "write", 5, "k");
  Replace(0);
  EXPECT_EQ(Run(target_->Leader()), "n2");
  EXPECT_EQ(Ok(*Open(0), "read", nullptr, "k"), Json(5));
}

TEST_F(PostgresStandbyTest, APrimaryThatReturnsQuicklyStaysThePrimary) {
  START_POSTGRES("standby");
  const auto client = Open(1);
  Ok(*client, "write", 1, "k");
  NodeOf(1).Pause();  // without the standby the operator ignores how long the primary recovers
  Run(NodeOf(0).Kill());
  Run(target_->Start(NodeOf(0)));
  AwaitReady(0);
  NodeOf(1).Resume();
  AwaitReady(1);
  EXPECT_EQ(Ok(*Open(1), "read", nullptr, "k"), Json(1));
  EXPECT_EQ(Run(target_->Leader()), "n1");
}

TEST_F(PostgresStandbyTest, APrimaryThatRefusesConnectionsIsNotSilent) {
  START_POSTGRES("standby");
  std::ofstream(NodeOf(0).data_directory() / "postgres" / "pg_hba.conf")
      << "host all all all reject\n";
  Query(0, "SELECT pg_reload_conf()");
  Wait(4s);
  EXPECT_FALSE(Ready(0));
  EXPECT_EQ(Run(target_->Leader()), "n1") << OperatorLog();
}

TEST_F(PostgresStandbyTest, APrimaryThatResumesAfterALongPauseBecomesAStandby) {
  START_POSTGRES("standby");
  Ok(*Open(0), "write", 1, "k");
  NodeOf(0).Pause();
  AwaitPrimary("n2");
  AwaitReady(1);
  Ok(*Open(1), "write", 2, "k");
  NodeOf(0).Resume();
  AwaitReady(0);
  EXPECT_EQ(Ok(*Open(0), "read", nullptr, "k"), Json(2));
  EXPECT_EQ(Query(0, "SELECT pg_is_in_recovery()"), "t");
  EXPECT_THAT(OperatorLog(), HasSubstr("n1 answers n2, but does not follow it"));
}

TEST_F(PostgresStandbyTest, ACopyThatIsSilentForSecondsIsNotEnded) {
  START_POSTGRES("standby");
  Run(NodeOf(0).Kill());
  AwaitPrimary("n2");
  AwaitReady(1);
  // The copy may end within one step on a busy machine, unless it has much to do.
  const std::filesystem::path ballast = target_->Access(NodeOf(1)).at("DATA") + "/ballast";
  std::ofstream(ballast).close();
  std::filesystem::resize_file(ballast, 256 << 20);
  Run(target_->Start(NodeOf(0)));
  // A connection that is still starting has no timeout yet, and one that was refused soon vanishes.
  const std::string streams =
      "SELECT count(*) FROM pg_stat_replication WHERE application_name = ANY (SELECT "
      "application_name FROM pg_stat_replication WHERE state = 'backup') AND state <> 'startup'";
  do {  // in small steps, until it receives both the files and the log
    SignalCopies(SIGCONT);
    Wait(2ms);
    SignalCopies(SIGSTOP);
    ASSERT_FALSE(Ready(0)) << "it was too fast";
  } while (Query(1, streams) != "2");
  Wait(5s);  // the server waits for a standby for 2 s
  EXPECT_EQ(Query(1, streams), "2");
  SignalCopies(SIGCONT);
  AwaitReady(0);
}

TEST_F(PostgresStandbyTest, WithoutItsSynchronousStandbyAPrimaryAcknowledgesNothing) {
  START_POSTGRES("sync-standby");
  Ok(*Open(0), "write", 1, "k");
  Run(NodeOf(1).Kill());
  EXPECT_FALSE(IsOkInTime(*Open(0), "write", 2));
  Run(NodeOf(0).Kill());
  Run(target_->Start(NodeOf(0)));
  AwaitReady(0);
  // The server has recovered this from its log. No other server has it.
  EXPECT_EQ(Query(0, "SELECT value FROM kv WHERE key = 'register/k'"), "2");
  EXPECT_FALSE(IsOkInTime(*Open(0), "read", nullptr));
  EXPECT_FALSE(IsOkInTime(*Open(0), "cas", {7, 8}));
  Run(target_->Start(NodeOf(1)));
  AwaitReady(1);
  EXPECT_EQ(Ok(*Open(0), "read", nullptr, "k"), Json(2));
}

}  // namespace
}  // namespace cleave
