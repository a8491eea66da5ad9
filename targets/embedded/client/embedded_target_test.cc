// Tests the target with real processes on loopback: elections, all functions, kills and restarts,
// and the messages of a program that cannot run. Every wait has a deadline, and the processes end
// with the cluster.
#include "targets/embedded/client/embedded_target.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <sys/wait.h>

#include <cstdlib>
#include <future>

#include "targets/embedded/client/embedded_client.h"
#include "targets/testing/target_test_fixture.h"

namespace cleave {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;
using namespace std::chrono_literals;

/// The tests of every protocol's server run with the first one.
TargetInfo RaftTarget() { return EmbeddedTargets().front(); }

class RaftProcesses : public TargetTestFixture {
 protected:
  RaftProcesses() : TargetTestFixture(RaftTarget(), 20s, {"raft.log"}) {}
  void SetUp() override {
    setenv("CLEAVE_NODE", CLEAVE_NODE, 1);
    cluster_.emplace(3);
    target_ = MakeTarget("register");
    Run(target_->Prepare(*cluster_));
  }

  void StartAll() {
    for (const auto& node : cluster_->nodes()) Run(target_->Start(*node));
  }
  /// Repeats an operation that definitely failed, for as long as the election of a new leader may
  /// take.
  Completion Invoke(Client& client, const std::string& f, const Json& value,
                    const Json& key = nullptr) override {
    const auto deadline = std::chrono::steady_clock::now() + 20s;
    for (;;) {
      const Completion completion = TargetTestFixture::Invoke(client, f, value, key);
      const bool again = completion.outcome == Outcome::kFail && !completion.served;
      if (!again || std::chrono::steady_clock::now() > deadline) return completion;
      usleep(20'000);
    }
  }
  Completion Do(int node, const std::string& f, const Json& value) {
    return Invoke(*Open("register", node), f, value, "k");
  }

  int LeaderIndex() {
    const auto leader = Run(target_->Leader());
    for (int i = 0; i < 3; ++i) {
      if (leader == NodeOf(i).name()) return i;
    }
    return -1;
  }
};

TEST_F(RaftProcesses, EveryFunctionIsServed) {
  StartAll();
  for (int i = 0; i < 3; ++i) AwaitReady(i);
  ExpectUsualOffersToBeServed();
}

TEST_F(RaftProcesses, TheOtherNodesElectANewLeaderWhenTheLeaderIsKilled) {
  StartAll();
  AwaitReady(0);
  ASSERT_EQ(Do(0, "write", 1).outcome, Outcome::kOk);
  const int leader = LeaderIndex();
  ASSERT_GE(leader, 0);
  Run(NodeOf(leader).Kill());
  const int other = (leader + 1) % 3;
  EXPECT_EQ(Do(other, "read", nullptr).value, Json(1));
  EXPECT_EQ(Do(other, "cas", Json::array({1, 2})).outcome, Outcome::kOk);
  EXPECT_NE(LeaderIndex(), leader);
}

TEST_F(RaftProcesses, DataSurvivesKillingEveryNode) {
  StartAll();
  AwaitReady(0);
  for (int i = 0; i < 20; ++i) ASSERT_EQ(Do(0, "add", i).outcome, Outcome::kOk);
  for (int i = 0; i < 3; ++i) Run(NodeOf(i).Kill());
  StartAll();
  EXPECT_EQ(Do(2, "read", nullptr).value.size(), 20u);
}

TEST_F(RaftProcesses, ANodeWithoutAMajorityFailsDefinitely) {
  Run(target_->Start(NodeOf(0)));
  asio::steady_timer pause(io_, 500ms);
  Run(pause.async_wait(asio::use_awaitable));
  EXPECT_FALSE(Run(target_->Ready(NodeOf(0))));
  const Completion completion = RunOperation(io_, *Open("register"), "write", 1, "k", 3s);
  EXPECT_EQ(completion.outcome, Outcome::kFail);
  EXPECT_EQ(completion.error, "no-leader");
}

TEST_F(RaftProcesses, ALeaderThatHasLostItsMajorityIsNotReady) {
  StartAll();
  AwaitReady(0);
  const int leader = LeaderIndex();
  ASSERT_GE(leader, 0);
  for (int i = 0; i < 3; ++i) {
    if (i != leader) NodeOf(i).Pause();
  }
  // The old leader keeps leading for a second before it steps down.
  EXPECT_FALSE(Run(target_->Ready(NodeOf(leader))));
}

TEST_F(RaftProcesses, AnOperationFailsDefinitelyWhenNothingListens) {
  const Completion completion = RunOperation(io_, *Open("register"), "write", 1, "k", 3s);
  EXPECT_EQ(completion.outcome, Outcome::kFail);
  EXPECT_EQ(completion.error, "connection-refused");
}

TEST_F(RaftProcesses, GarbageOnBothPortsHarmsNothing) {
  StartAll();
  AwaitReady(0);
  for (const uint16_t port : {8080, 8081}) {
    for (const std::string& garbage :
         {std::string("\0\xff\x10garbage\r\n\r\n", 14), std::string("PUT / HTTP/9\r\n\r\n"),
          std::string(100'000, 'x'),
          std::string("\x08\0\0\0\x01\x01\x01\x01\x01\x01\x01\x01", 12)}) {
      asio::ip::tcp::socket socket(io_);
      socket.connect({asio::ip::make_address(NodeOf(0).address()), port});
      boost::system::error_code ignored;
      asio::write(socket, asio::buffer(garbage), ignored);
    }
  }
  EXPECT_EQ(Do(0, "write", 1).outcome, Outcome::kOk);
}

/// Runs `cleave-node` in a shell, after the shell command `setting`. Returns its exit code and all
/// its output.
std::pair<int, std::string> RunServer(const std::string& arguments,
                                      const std::string& setting = "") {
  const std::string command = setting + "timeout 20 " + CLEAVE_NODE + " " + arguments + " 2>&1";
  FILE* pipe = popen(command.c_str(), "r");
  std::string out;
  char buffer[4096];
  while (const size_t n = fread(buffer, 1, sizeof(buffer), pipe)) out.append(buffer, n);
  const int status = pclose(pipe);
  return {WEXITSTATUS(status), out};
}

std::string OneNode(const LoopbackCluster& cluster, const std::string& data) {
  const std::string address = cluster.nodes()[0]->address();
  return "--node n1 --cluster n1=" + address + ":8081 --client " + address + ":8080 --data " + data;
}

TEST(RaftProgram, WrongOptionsEndWith254AndAMessage) {
  EXPECT_EQ(RunServer("--help").first, 0);
  for (const auto& [arguments, words] : std::vector<std::pair<std::string, std::string>>{
           {"", "--cluster is missing"},
           {"--nonsense 1", "--nonsense: unknown option"},
           {"--bug stale", "lost-update-cas"},
           {"--cluster n1", "not NAME=ADDRESS:PORT"},
           {"--cluster n1=127.0.0.1:99999", "not a number from 0 to 65535"}}) {
    const auto [code, out] = RunServer(arguments);
    EXPECT_EQ(code, 254) << arguments;
    EXPECT_THAT(out, HasSubstr(words));
  }
}

TEST(RaftProgram, APortInUseEndsWith255AndNamesThePort) {
  LoopbackCluster cluster(1);
  asio::io_context io;
  asio::ip::tcp::acceptor taken(io, {asio::ip::make_address(cluster.nodes()[0]->address()), 8080});
  const auto [code, out] = RunServer(OneNode(cluster, (cluster.root() / "x").string()));
  EXPECT_EQ(code, 255);
  EXPECT_THAT(out, HasSubstr("port 8080 of " + cluster.nodes()[0]->address() + " is in use"));
}

TEST(RaftProgram, BadDataDirectoryAndCorruptStateEndWith255) {
  LoopbackCluster cluster(1);
  const auto data = cluster.root() / "x";
  std::ofstream(data) << "a file";
  EXPECT_EQ(RunServer(OneNode(cluster, data.string())).first, 255);
  std::filesystem::remove(data);
  std::filesystem::create_directory(data);
  std::ofstream(data / "log") << "not a log";
  const auto [code, out] = RunServer(OneNode(cluster, data.string()));
  EXPECT_EQ(code, 255);
  EXPECT_THAT(out, HasSubstr("corrupt"));
}

TEST(RaftProgram, AFullDiskEndsWith255AndNamesTheFile) {
  LoopbackCluster cluster(1);
  const std::string arguments = OneNode(cluster, (cluster.root() / "x").string());
  // Limits the size of files. With the limit's signal ignored, writing fails as it does on a full
  // disk.
  auto ended =
      std::async(std::launch::async, RunServer, arguments, "trap '' XFSZ; ulimit -f 512; ");
  asio::io_context io;
  EmbeddedClientOptions options;
  options.address = cluster.nodes()[0]->address();
  options.id = "c";
  options.retry = false;
  EmbeddedClient client(options);
  const Json value = std::string(100'000, 'x');
  while (ended.wait_for(1ms) != std::future_status::ready) {
    RunOperation(io, client, "write", value, "k");
  }
  const auto [code, out] = ended.get();
  EXPECT_EQ(code, 255);
  EXPECT_THAT(out, HasSubstr("cannot write " + (cluster.root() / "x/log").string()));
}

TEST(RaftTargetTest, ANodeNeedsASnapshotOnceAMajorityHasDroppedItsNextEntry) {
  const auto status = [](const char* node, int last, int entries) {
    return Json{{"node", node}, {"last_index", last}, {"log_entries", entries}};
  };
  const Json behind = status("n1", 99, 99), has_100 = status("n2", 5000, 4901);
  const Json dropped_100 = status("n2", 5000, 4900), dropped_more = status("n3", 5000, 1000);
  EXPECT_THAT(NodesThatNeedASnapshot({behind, has_100, dropped_more}, 3), IsEmpty());
  EXPECT_THAT(NodesThatNeedASnapshot({behind, dropped_100, dropped_more}, 3), ElementsAre("n1"));
  EXPECT_THAT(NodesThatNeedASnapshot({behind, dropped_100, dropped_more}, 5), IsEmpty());
}

TEST(RaftTargetTest, MissingServerIsNamed) {
  setenv("CLEAVE_NODE", "/nonexistent/cleave-node", 1);
  asio::io_context io;
  LoopbackCluster cluster(1);
  const auto target = RaftTarget().make({});
  try {
    RunAwaitable(io, target->Prepare(cluster));
    FAIL() << "it was found";
  } catch (const std::runtime_error& error) {
    EXPECT_THAT(error.what(), HasSubstr("/nonexistent/cleave-node"));
  }
}

}  // namespace
}  // namespace cleave
