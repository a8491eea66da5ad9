// Tests real Redis servers on loopback addresses: every function of every client, restarts and
// failover.
#include "targets/redis/redis_target.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "targets/testing/target_test_fixture.h"

namespace cleave {
namespace {

using namespace std::chrono_literals;

/// A sentinel that the machine stopped for two seconds does nothing for the next 30 s (TILT).
constexpr auto kPatience = 100s;

class RedisTest : public TargetTestFixture {
 protected:
  RedisTest()
      : TargetTestFixture(RedisSentinelTarget(), kPatience, {"redis.log", "sentinel.log"}) {}
};

TEST_F(RedisTest, EveryFunctionIsServed) {
  START_NODES(1);
  ExpectUsualOffersToBeServed();
  const auto queue = Open("queue");
  EXPECT_EQ(Invoke(*queue, "dequeue", nullptr).observed, Json::array());
  for (int element : {10, 9, 200, 3}) Ok(*queue, "enqueue", element);
  EXPECT_EQ(Ok(*queue, "dequeue", nullptr), Json(10));
  EXPECT_EQ(Ok(*queue, "drain", nullptr), Json({9, 200, 3}));
  EXPECT_EQ(Ok(*queue, "drain", nullptr), Json::array());
}

TEST_F(RedisTest, ASentinelThatWasKilledAloneComesBack) {
  START_NODES(1);
  int killed = 0;
  for (const pid_t pid : ProcessTree(getpid())) {
    std::string name;
    std::ifstream("/proc/" + std::to_string(pid) + "/comm") >> name;
    if (name != "redis-sentinel") continue;
    killed += kill(pid, SIGKILL) == 0 ? 1 : 0;
    while (kill(pid, 0) == 0) usleep(1'000);
  }
  ASSERT_EQ(killed, 1);
  AwaitReady();
  Ok(*Open("register"), "write", 1, "k");
}

asio::awaitable<void> TransferMany(Client& client, int count, int& ok, int& refused) {
  for (int i = 0; i < count; ++i) {
    Invocation invocation;
    invocation.f = "transfer";
    invocation.value["from"] = i % 2;
    invocation.value["to"] = 1 - i % 2;
    invocation.value["amount"] = 1;
    const Completion completion = co_await client.Invoke(invocation);
    ok += completion.outcome == Outcome::kOk;
    refused += completion.error == "conflict" || completion.error == "insufficient";
  }
}

TEST_F(RedisTest, ConcurrentTransfersLoseNoMoney) {
  START_NODES(1);
  constexpr int kClients = 8, kEach = 25;
  std::vector<std::unique_ptr<Client>> clients;
  int ok = 0, refused = 0, done = 0;
  for (int i = 0; i < kClients; ++i) {
    clients.push_back(Open("bank"));
    asio::co_spawn(io_, TransferMany(*clients.back(), kEach, ok, refused),
                   [&](std::exception_ptr) { ++done; });
  }
  io_.restart();
  while (done < kClients && io_.run_one_for(10s) > 0) continue;
  EXPECT_EQ(ok + refused, kClients * kEach);
  EXPECT_GT(ok, 0);
  const Json sheet = Ok(*clients[0], "read", nullptr);
  EXPECT_EQ(sheet.at("0").get<int>() + sheet.at("1").get<int>(), 20);
}

TEST_F(RedisTest, AMasterWithoutReplicasRefusesWritesThatNeedReplicasAndCannotConfirm) {
  flags_["min-replicas-to-write"] = "1";
  START_NODES(1);
  const Completion refused = Invoke(*Open("register"), "write", 1, "k");
  EXPECT_EQ(refused.outcome, Outcome::kFail);
  EXPECT_EQ(refused.error, "no-replicas");
  EXPECT_EQ(Invoke(*Open("register"), "cas", {nullptr, 1}, "k").error, "no-replicas");
  const Json txn = Json::array({{"append", 1, 9}, {"append", 2, 9}});
  const Completion discarded = Invoke(*Open("append"), "txn", txn);
  EXPECT_EQ(discarded.outcome, Outcome::kFail);
  EXPECT_EQ(discarded.error, "no-replicas");
}

TEST_F(RedisTest, AWriteThatNoReplicaConfirmsIsUnknownAlthoughTheMasterHasIt) {
  flags_["wait"] = "1";
  START_NODES(1);
  const auto client = Open("register");
  const Completion write = Invoke(*client, "write", 1, "k");
  EXPECT_EQ(write.outcome, Outcome::kInfo);
  EXPECT_EQ(write.error, "not-confirmed");
  EXPECT_EQ(Invoke(*client, "read", nullptr, "k").outcome, Outcome::kFail);
  flags_.clear();
  EXPECT_EQ(Ok(*Open("register"), "read", nullptr, "k"), Json(1));
}

TEST_F(RedisTest, ARestartedServerHasItsData) {
  START_NODES(1);
  const auto client = Open("register");
  Ok(*client, "write", 42, "k");
  EXPECT_EQ(Run(target_->Leader()), "n1");
  Run(NodeOf(0).Kill());
  EXPECT_FALSE(Ready(0));
  EXPECT_EQ(Run(target_->Leader()), std::nullopt);
  EXPECT_EQ(Invoke(*client, "write", 43, "k").outcome, Outcome::kFail);
  Run(target_->Start(NodeOf(0)));
  AwaitReady(0);
  EXPECT_EQ(Ok(*client, "read", nullptr, "k"), Json(42));
}

TEST_F(RedisTest, AKilledMasterIsReplacedAndFollowsItsSuccessorAfterItsRestart) {
  flags_["wait"] = "2";
  START_NODES(3);
  EXPECT_EQ(Run(target_->Leader()), "n1");
  Ok(*Open("register", 1), "write", 1, "k");
  Run(NodeOf(0).Kill());
  const auto deadline = std::chrono::steady_clock::now() + kPatience;
  std::optional<std::string> leader = "n1";
  while ((!leader || leader == "n1") && std::chrono::steady_clock::now() < deadline) {
    leader = Run(target_->Leader());
    usleep(20'000);
  }
  EXPECT_THAT(leader.value_or("nobody"), testing::AnyOf("n2", "n3"));
  EXPECT_EQ(Invoke(*Open("register", 0), "read", nullptr, "k").error, "connection-refused");
  Run(target_->Start(NodeOf(0)));
  for (int i = 0; i < 3; ++i) AwaitReady(i);
  EXPECT_EQ(Ok(*Open("register", 0), "read", nullptr, "k"), Json(1));
  EXPECT_EQ(Run(target_->Leader()), leader);
}

TEST_F(RedisTest, AnEmptyNodeInThePlaceOfTheMasterDoesNotEmptyTheOthers) {
  START_NODES(3);
  flags_["wait"] = "2";
  Ok(*Open("register", 1), "write", 7, "k");
  Replace(0);
  EXPECT_NE(Run(target_->Leader()), "n1");
  flags_.clear();
  EXPECT_EQ(Ok(*Open("register"), "read", nullptr, "k"), Json(7));
}

TEST_F(RedisTest, TheVersionIsWhatTheProgramSays) {
  START_NODES(1);
  EXPECT_THAT(target_->Version(), testing::MatchesRegex("[0-9]+\\.[0-9]+\\.[0-9]+"));
}

}  // namespace
}  // namespace cleave
