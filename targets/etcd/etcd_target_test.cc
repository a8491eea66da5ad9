// Tests real etcd servers on loopback addresses: every function of every client, conflicts, kills
// and restarts.
#include "targets/etcd/etcd_target.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <cstdlib>
#include <thread>

#include "targets/etcd/gateway.h"
#include "targets/testing/target_test_fixture.h"

namespace cleave {
namespace {

using namespace std::chrono_literals;

class EtcdTest : public TargetTestFixture {
 protected:
  EtcdTest() : TargetTestFixture(EtcdTarget(), 180s, {"etcd.log"}) {}
};

TEST_F(EtcdTest, EveryFunctionIsServed) {
  START_NODES(1);
  ExpectUsualOffersToBeServed();
}

TEST_F(EtcdTest, AWatchDeliversALogFromAnyOffset) {
  START_NODES(1);
  const auto client = Open("log");
  EXPECT_EQ(Ok(*client, "poll", 0, "k"), Json::array());
  const Json first = Ok(*client, "send", 7, "k");
  EXPECT_EQ(Ok(*client, "poll", 0, "k"), Json::array({first}));
  Ok(*client, "send", 1, "another");
  const Json second = Ok(*client, "send", 8, "k"), third = Ok(*client, "send", 9, "k");
  EXPECT_EQ(Ok(*client, "poll", third[0], "k"), Json::array({third}));
  EXPECT_EQ(Ok(*client, "poll", 0, "k"), Json::array({first, second, third}));
}

TEST_F(EtcdTest, AWatchOfRevisionsOutlivesItsClientAndEndsAtACompaction) {
  START_NODES(1);
  const auto target = MakeTarget("mvcc");  // which keeps the watches
  const auto client = target->Open(NodeOf(0), 0);
  const auto call = [&](const char* f, const char* value) {
    return Ok(*client, f, ParseJson(value), nullptr);
  };
  const auto messages = [&](int id, const char* field) {
    Json found = Json::array();
    for (int tries = 0; found.empty() && tries < 6000; ++tries) {
      std::this_thread::sleep_for(10ms);
      const Json answer = Ok(*client, "poll", Json{{"id", id}}, nullptr);
      for (const Json& message : answer["messages"]) {
        if (message.contains(field)) found.push_back(message[field]);
      }
    }
    return DumpJson(found);
  };
  call("grant", R"({"lease": 7, "ttl": 600})");
  EXPECT_EQ(DumpJson(call("transact", R"({"if": [{"key": "a", "mod": 0}], "then": [
                ["put", {"key": "a", "value": 5, "lease": 7}], ["get", {"key": "a"}]]})")),
            R"({"revision":2,"succeeded":true,"results":[{"prev":[]},)"
            R"({"kvs":[{"key":"a","value":5,"mod":2,"create":2,"version":1,"lease":7}]}]})");
  Ok(*target->Open(NodeOf(0), 1), "watch", ParseJson(R"({"id": 1, "key": "a", "end": "b"})"));
  call("revoke", R"({"lease": 7})");
  EXPECT_EQ(messages(1, "events"), R"([[{"key":"a","deleted":true,"mod":3}]])");
  call("compact", R"({"at": 3, "physical": true})");
  call("watch", R"({"id": 2, "key": "a", "from": 2})");
  EXPECT_EQ(messages(2, "compacted"), "[3]");
}

TEST_F(EtcdTest, AReplacedNodeHasTheDataOfTheOthers) {
  START_NODES(3);
  Ok(*Open("register"), "write", 7, "k");
  Replace(2);
  EXPECT_EQ(Ok(*Open("register", 2), "read", nullptr, "k"), Json(7));
}

asio::awaitable<void> AppendMany(Client& client, int first, int count, int& ok, int& conflicts) {
  for (int i = 0; i < count; ++i) {
    Invocation invocation;
    invocation.f = "txn";
    invocation.value.push_back(Json({"append", "x", first + i}));
    const Completion completion = co_await client.Invoke(invocation);
    ok += completion.outcome == Outcome::kOk;
    conflicts += completion.outcome == Outcome::kFail && completion.error == "conflict";
  }
}

TEST_F(EtcdTest, ConcurrentTransactionsOnOneKeyLoseNoAppend) {
  START_NODES(1);
  constexpr int kClients = 12, kEach = 20;
  std::vector<std::unique_ptr<Client>> clients;
  int ok = 0, conflicts = 0, done = 0;
  for (int i = 0; i < kClients; ++i) {
    clients.push_back(Open("append"));
    asio::co_spawn(io_, AppendMany(*clients.back(), i * kEach, kEach, ok, conflicts),
                   [&](std::exception_ptr) { ++done; });
  }
  io_.restart();
  io_.run_for(300s);
  EXPECT_EQ(done, kClients);
  EXPECT_EQ(ok + conflicts, kClients * kEach);
  RecordProperty("conflicts", conflicts);
  const Json list = Ok(*clients[0], "txn", Json::array({{"r", "x", nullptr}}))[0][2];
  EXPECT_EQ(list.size(), static_cast<size_t>(ok));
}

TEST_F(EtcdTest, ALockIsHeldUntilItIsReleasedAndItsTokensGrow) {
  START_NODES(1);
  const auto first = Open("lock"), second = Open("lock");
  const Json token = Ok(*first, "acquire", nullptr, "k");
  Ok(*second, "acquire", nullptr, "another");
  EXPECT_EQ(Ok(*second, "release", nullptr, "another"), Json(nullptr));
  std::optional<Completion> waited;
  Invocation acquire;
  acquire.f = "acquire";
  acquire.key = "k";
  asio::co_spawn(io_, second->Invoke(acquire),
                 [&](std::exception_ptr, Completion done) { waited = done; });
  io_.restart();
  io_.run_for(300ms);
  EXPECT_FALSE(waited);
  EXPECT_EQ(Ok(*first, "release", nullptr, "k"), Json(nullptr));
  while (!waited) io_.run_one();
  EXPECT_EQ(waited->outcome, Outcome::kOk) << waited->error;
  EXPECT_GT(waited->value.get<int64_t>(), token.get<int64_t>());
  EXPECT_EQ(Invoke(*first, "release", nullptr, "k").error, "not-held");
}

TEST_F(EtcdTest, ALeaseIsRenewedForAsLongAsItsLockIsHeld) {
  flags_["lease"] = "1";
  START_NODES(1);
  const auto client = Open("lock");
  Ok(*client, "acquire", nullptr, "k");
  io_.restart();
  io_.run_for(2500ms);
  EXPECT_EQ(Ok(*client, "release", nullptr, "k"), Json(nullptr));
}

TEST_F(EtcdTest, AHolderThatDoesNotRenewLosesTheLockAndItsWorkIsRefused) {
  flags_["lease"] = "1";
  START_NODES(1);
  const auto client = Open("lock"), other = Open("lock");
  for (const char* end : {"release", "commit"}) {
    const Json token = Ok(*client, "acquire", nullptr, "k");
    usleep(1'200'000);  // blocks this process, so that nothing renews the lease
    while (Run(EtcdGateway(NodeOf(0).address()).Keys("lock/k/", false)).size() > 0) usleep(50'000);
    const Completion done = Invoke(*client, end, nullptr, "k");
    if (std::string(end) == "release") {
      EXPECT_EQ(done.outcome, Outcome::kOk);
      EXPECT_EQ(done.value, Json("expired"));
    } else {
      EXPECT_EQ(done.outcome, Outcome::kFail);
      EXPECT_EQ(done.error, "lock-lost");
    }
  }
  const Json token = Ok(*other, "acquire", nullptr, "k");
  Ok(*other, "commit", nullptr, "k");
  EXPECT_EQ(Run(EtcdGateway(NodeOf(0).address()).Get("locked/k", false)).value, token);
}

TEST_F(EtcdTest, AnAbandonedClientLeavesNoLockBehind) {
  START_NODES(1);
  auto first = Open("lock");
  Ok(*first, "acquire", nullptr, "k");
  first.reset();
  Ok(*Open("lock"), "acquire", nullptr, "k");  // the default lease lasts for a minute
}

TEST_F(EtcdTest, AcknowledgedWritesSurviveKillingEveryMember) {
  START_NODES(3);
  const auto client = Open("register", 1);
  Ok(*client, "write", 42, "k");
  for (int i = 0; i < 3; ++i) Run(NodeOf(i).Kill());
  EXPECT_FALSE(Ready(0));
  EXPECT_EQ(Invoke(*client, "write", 43, "k").outcome, Outcome::kFail);
  for (int i = 0; i < 3; ++i) Run(target_->Start(NodeOf(i)));
  for (int i = 0; i < 3; ++i) AwaitReady(i);
  EXPECT_EQ(Ok(*client, "read", nullptr, "k"), Json(42));
}

TEST_F(EtcdTest, WithoutAMajorityOnlySerializableReadsAreAnswered) {
  START_NODES(3);
  Ok(*Open("register", 0), "write", 1, "k");
  EXPECT_EQ(Ok(*Open("register", 2), "read", nullptr, "k"), Json(1));  // n3 has it now
  Run(NodeOf(0).Kill());
  Run(NodeOf(1).Kill());
  EXPECT_FALSE(Ready(2));
  flags_["serializable"] = "true";
  EXPECT_EQ(Ok(*Open("register", 2), "read", nullptr, "k"), Json(1));
  EXPECT_EQ(Ok(*Open("append", 2), "txn", Json::array({{"r", 1, nullptr}})).size(), 1u);
  EXPECT_EQ(Ok(*Open("set", 2), "read", nullptr), Json::array());
}

TEST_F(EtcdTest, TheLeaderIsReportedAndAnotherOneAfterItWasKilled) {
  START_NODES(3);
  const std::string first = Run(target_->Leader()).value();
  EXPECT_THAT(first, testing::AnyOf("n1", "n2", "n3"));
  Run(NodeOf(first[1] - '1').Kill());
  const auto deadline = std::chrono::steady_clock::now() + 30s;
  std::optional<std::string> second;
  while (!second && std::chrono::steady_clock::now() < deadline) second = Run(target_->Leader());
  EXPECT_THAT(second.value(), testing::AnyOf("n1", "n2", "n3"));
  EXPECT_NE(second, first);
}

TEST_F(EtcdTest, TheVersionIsWhatTheProgramSays) {
  START_NODES(1);
  EXPECT_THAT(target_->Version(), testing::MatchesRegex("[0-9]+\\.[0-9]+\\.[0-9]+.*"));
}

TEST_F(EtcdTest, AProbeOfAPausedMemberEndsAndSaysNotReady) {
  START_NODES(1);
  ExpectAProbeOfAPausedNodeToSayNotReady();
  NodeOf(0).Pause();
  EXPECT_EQ(Run(target_->Leader()), std::nullopt);
}

TEST_F(EtcdTest, AMissingProgramIsReportedWithTheCommandThatInstallsIt) {
  const std::string path = std::getenv("PATH") != nullptr ? std::getenv("PATH") : "";
  setenv("PATH", "/nonexistent", 1);
  cluster_.emplace(1);
  target_ = MakeTarget("register");
  std::string message;
  try {
    Run(target_->Prepare(*cluster_));
  } catch (const std::exception& error) {
    message = error.what();
  }
  setenv("PATH", path.c_str(), 1);
  EXPECT_EQ(message, "etcd is not installed: run `cleave install etcd`");
}

}  // namespace
}  // namespace cleave
