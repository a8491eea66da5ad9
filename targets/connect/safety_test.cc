// Tests the parts of the safety checks that need no server. harness/tests/connect has real ones.
#include <gtest/gtest.h>

#include "harness/run/run_until_done.h"
#include "targets/etcd/etcd_target.h"
#include "targets/mariadb/login_pace.h"
#include "targets/mariadb/replica.h"
#include "targets/postgres/access.h"
#include "targets/postgres/standbys.h"
#include "targets/sql/abandoned_sessions.h"
#include "targets/sql/questions.h"

namespace cleave {
namespace {

using SafetyKind = SafetyAnswer::Kind;

TEST(ReplicaByGtids, OnlyTheServersOwnGtidsClearIt) {
  const auto of = [](const char* executed) {
    return IsReplicaByGtids(executed, {"me", "group"}).kind();
  };
  EXPECT_EQ(of("me:1-5"), SafetyKind::kNo);
  EXPECT_EQ(of("group:1-9,\nme:1"), SafetyKind::kNo);
  EXPECT_EQ(of("other:1-5"), SafetyKind::kYes);
  EXPECT_EQ(of("other:1-5,\nme:1"), SafetyKind::kCannotTell);
  EXPECT_EQ(of(""), SafetyKind::kCannotTell);
}

/// Answers as MySQL answers a plain account, after it was restored from a dump.
class RestoredMysql : public SqlConnection {
 public:
  asio::awaitable<SqlResult> Run(std::string sql, std::vector<std::string>) override {
    SqlResult result;
    if (sql.starts_with("SELECT @@gtid_mode")) result.rows.push_back({"ON", "me", "other:1-5"});
    if (sql.starts_with("SELECT CURRENT_USER")) result.rows.push_back({"app@%", "9.6.0"});
    if (result.rows.empty()) throw StoreError("error-1227", "Access denied", true);
    co_return result;
  }
  bool Idle() const override { return true; }
  bool InTransaction() const override { return false; }
  bool Alive() const override { return true; }
};

TEST(ReplicaByGtids, TheRefusalSaysThatItIsAGuessAndWhatSettlesIt) {
  asio::io_context io;
  RestoredMysql server;
  StoreFindings findings;
  try {
    RunUntilDone(io, RefuseWritableReplica(server, &findings));
    ADD_FAILURE() << "it was not refused";
  } catch (const StoreRefused& refusal) {
    const std::string said = refusal.what();
    EXPECT_TRUE(said.starts_with("it looks like a replica")) << said;
    EXPECT_NE(said.find("GRANT REPLICATION CLIENT ON *.* TO 'app'@'%'"), std::string::npos) << said;
  }
}

TEST(ReadOnlyVariable, TheStricterValuesOfMariadb12AreOn) {
  for (const char* value : {"ON", "NO_LOCK", "NO_LOCK_NO_ADMIN"}) {
    EXPECT_EQ(SqlReply(SqlReply::Rows(1, {value})).IsOn().kind(), SafetyKind::kYes) << value;
  }
}

TEST(SynchronousStandbys, OnlyTheNamedOnesCount) {
  const struct {
    const char* setting;
    std::vector<std::string> names, states;
    SafetyKind lacks;
  } rows[] = {
      {"", {}, {}, SafetyKind::kNo},
      {"s1", {"pg_receivewal"}, {"async"}, SafetyKind::kYes},
      {"s1", {"pg_receivewal"}, {""}, SafetyKind::kYes},
      {"s0, S1", {"s1"}, {""}, SafetyKind::kNo},
      {"s1", {"s1"}, {"potential"}, SafetyKind::kYes},
      {"ANY 2 (s1, s2, s3)", {"s1", "x"}, {"quorum", "async"}, SafetyKind::kYes},
      {R"x(2("a (b)", "c""d"))x", {"a (b)", "c\"d"}, {"", ""}, SafetyKind::kNo},
      {"*", {"x"}, {"sync"}, SafetyKind::kNo},
      {"*", {"x"}, {""}, SafetyKind::kCannotTell},
      {"FIRST 2 (*)", {"x"}, {""}, SafetyKind::kYes},
  };
  for (const auto& row : rows) {
    EXPECT_EQ(LacksSynchronousStandby(row.setting, row.names, row.states).kind(), row.lacks)
        << row.setting;
  }
}

TEST(PostgresOptions, EachFormOfASettingIsRead) {
  const std::map<std::string, std::string> settings = {
      {"role", "b"}, {"search_path", "x, y"}, {"jit", "off"}};
  EXPECT_EQ(SettingsInOptions(R"(-c role=a --search-path=x,\ y  -cJIT=off -c role=b)"), settings);
}

TEST(LoginPace, AnHourOfInterruptedLoginsAndARecoveryStayBelowTheLimit) {
  using namespace std::chrono_literals;
  for (const int64_t limit : {20, 100, 1000}) {
    LoginPace pace;
    pace.SetLimit(limit);
    int64_t logins = 0;
    const LoginPace::Time begin = LoginPace::Time() + 1h;
    for (auto now = begin; now < begin + 61min; now += 100ms) {
      if (now == begin + 60min) pace.ShortenPause();
      int open = 0;
      for (; !pace.Crowded() && !pace.Pauses(now); ++open) pace.Begin(now);
      for (logins += open; open > 0; --open) pace.Finish(LoginPace::End::kInterrupted);
    }
    EXPECT_LE(logins, limit * 9 / 10);
    pace.Begin(begin + 62min);
    pace.Finish(LoginPace::End::kLoggedIn);
    EXPECT_FALSE(pace.Pauses(begin + 62min));
  }
}

/// Whether that is so within a minute.
bool RoomBecomes(bool wanted, AbandonedSessions& sessions) {
  for (int tries = 0; tries < 6000; ++tries, usleep(10'000)) {
    try {
      sessions.RequireRoom("a");
      if (wanted) return true;
    } catch (const StoreError& error) {
      if (!wanted) return error.definite;
    }
  }
  return false;
}

TEST(AbandonedSessions, CountUntilTheServerClosesThem) {
  asio::io_context io;
  asio::ip::tcp::acceptor server(io, {asio::ip::address_v4::loopback(), 0});
  AbandonedSessions sessions;
  sessions.SetLimit(2);
  for (int i = 0; i < 2; ++i) {
    EXPECT_NO_THROW(sessions.RequireRoom("a"));
    asio::ip::tcp::socket client(io);
    client.connect(server.local_endpoint());
    sessions.Add("a", client.native_handle());
  }
  EXPECT_TRUE(RoomBecomes(false, sessions));
  EXPECT_NO_THROW(sessions.RequireRoom("another server"));
  server.accept().close();
  EXPECT_TRUE(RoomBecomes(true, sessions));
}

TEST(EtcdSettings, LoseTheWordExperimentalWithRelease37) {
  const std::string old = "ETCD_EXPERIMENTAL_COMPACTION_BATCH_LIMIT";
  for (const char* version : {"3.4.23", "3.6.17", ""}) EXPECT_EQ(EtcdVariableOf(version, old), old);
  for (const char* version : {"3.7.0", "3.10.1", "4.0.0", "3.6.17 and 3.7.0"}) {
    EXPECT_EQ(EtcdVariableOf(version, old), "ETCD_COMPACTION_BATCH_LIMIT");
  }
  EXPECT_EQ(EtcdVariableOf("3.7.0", "ETCD_SNAPSHOT_COUNT"), "ETCD_SNAPSHOT_COUNT");
}

}  // namespace
}  // namespace cleave
