// Tests a real agent over pipes. Each runs in a net namespace of its own.
#include <gmock/gmock.h>

#include <sstream>

#include "harness/base/temporary_directory_test.h"
#include "harness/cluster/machine_test.h"
#include "harness/cluster/remote/agent/log_tail.h"
#include "harness/cluster/remote/remote_cluster.h"
#include "harness/run/nodes/free_port.h"
#include "harness/run/run_until_done.h"

namespace cleave {
namespace {

std::string TextOfCopy(const std::filesystem::path& file) {
  std::ostringstream text;
  text << std::ifstream(file).rdbuf();
  return text.str();
}

auto FailsWith(const char* words) {
  return testing::ThrowsMessage<std::runtime_error>(testing::HasSubstr(words));
}

// SIOCSIFFLAGS with IFF_UP, because not every machine has `ip`.
constexpr const char* kWithLoopback =
    "socket S, 2, 2, 0; ioctl S, 0x8914, $r = pack('a16 s x22', 'lo', 1) or die $!; exec @ARGV";

class OverAnAgent : public testing::Test, public NodeWatcher {
 protected:
  void SetUp() override {
    if (const std::string why = WhyNoNamespaces(); !why.empty()) GTEST_SKIP() << why;
    setenv("CLEAVE_AGENT", CLEAVE_AGENT, 1);
  }
  void TearDown() override {
    if (cluster_) cluster_->Close();
  }

  Node& Connect() {
    cluster_ = std::make_unique<RemoteCluster>(io_, ClusterFile{.machines = {machine_}},
                                               std::vector<std::string>());
    cluster_->MakeNodes(run_);
    cluster_->nodes()[0]->SetWatcher(this);
    return *cluster_->nodes()[0];
  }
  Node& StartScript(const std::string& script) {
    Node& node = Connect();
    Program program;
    program.argv = {"sh", "-c", script};
    RunUntilDone(io_, node.Start(program));
    return node;
  }
  bool Becomes(const std::function<bool()>& condition) {
    const auto end = std::chrono::steady_clock::now() + std::chrono::minutes(1);
    while (!condition() && std::chrono::steady_clock::now() < end) {
      io_.restart();
      const auto waits = asio::make_work_guard(io_);
      io_.run_for(std::chrono::milliseconds(10));
    }
    return condition();
  }
  std::string Log() const { return TextOfCopy(run_ / "nodes/n1/stdout.log"); }
  void Starts(const Node&, const Program&) override {}
  void Ended(const Node&, ServerExit exit, bool asked) override {
    ends_ += exit.Text() + (asked ? ", asked" : "");
    last_words_ = Log();
  }

  TemporaryDirectory host_, run_;
  Machine machine_ = {.name = "n1",
                      .label = "here",
                      .exec = {"unshare", "--map-root-user", "--net", "perl", "-e", kWithLoopback},
                      .address = "127.0.0.2",
                      .sudo = false,
                      .directory = host_.path()};
  std::string ends_, last_words_;
  asio::io_context io_;
  std::unique_ptr<RemoteCluster> cluster_;
};

TEST_F(OverAnAgent, TheWholeLogArrivesBeforeTheExit) {
  Node& node = StartScript(R"(head -c 300000 /dev/zero; printf '\377end'; exit 3)");
  ASSERT_TRUE(Becomes([&] { return !node.Running(); }));
  EXPECT_EQ(ends_, "exited with 3");
  EXPECT_TRUE(last_words_ == std::string(300000, '\0') + "\377end");
}

TEST_F(OverAnAgent, PausesAndKillsAServerAndLeavesNothing) {
  Node& node = StartScript("echo up; exec sleep 600");
  ASSERT_TRUE(Becomes([&] { return Log() == "up\n"; }));
  node.Pause();
  RunUntilDone(io_, node.Settle());
  EXPECT_EQ(node.Processes().at(0).state, 'T');
  RunUntilDone(io_, node.Kill());
  EXPECT_EQ(ends_, "killed by signal 9, asked");
  cluster_->Close();
  EXPECT_TRUE(is_empty(host_.path()));
  EXPECT_EQ(cluster_->Lost(), "");
}

TEST_F(OverAnAgent, SettleThrowsTheErrorOfARequestOnce) {
  Node& node = Connect();
  node.TroubleDisk({});
  EXPECT_THAT([&] { RunUntilDone(io_, node.Settle()); }, FailsWith("has no own disk"));
  EXPECT_NO_THROW(RunUntilDone(io_, node.Settle()));
}

TEST_F(OverAnAgent, CleansUpWhenItsInputEnds) {
  StartScript("touch file; exec sleep 600").Pause();
  ASSERT_FALSE(is_empty(host_.path()));
  cluster_.reset();
  EXPECT_TRUE(Becomes([&] { return is_empty(host_.path()); }));
}

TEST_F(OverAnAgent, ALostAgentIsNoExitOfTheServer) {
  Node& node = StartScript("exec sleep 600");
  cluster_->machines().links[0]->Send("close", nullptr);
  ASSERT_TRUE(Becomes([&] { return !cluster_->Lost().empty(); }));
  EXPECT_EQ(ends_, "");
  EXPECT_THAT([&] { RunUntilDone(io_, node.Kill()); }, FailsWith("lost the agent of n1 (here)"));
}

TEST_F(OverAnAgent, AnAgentThatWasExpectedToComeBackSaysWhyItEnded) {
  Connect();
  AgentLink& link = *cluster_->machines().links[0];
  link.ExpectRestarts();
  link.Send("close", nullptr);
  ASSERT_TRUE(Becomes([&] { return link.absent(); }));
  link.ExpectAbsence(false);
  EXPECT_THAT([&] { RunUntilDone(io_, link.Settle()); },
              FailsWith("no agent runs: the connection ended"));
}

TEST_F(OverAnAgent, RefusesAFolderThatIsInUse) {
  const Node& node = Connect();
  EXPECT_THAT([&] { Connect(); }, FailsWith("another run of Cleave"));
  EXPECT_TRUE(exists(node.data_directory()));
}

TEST_F(OverAnAgent, LeavesAFolderThatItDidNotMake) {
  const std::string file = host_.Write("cleave-127.0.0.2/mine", "kept");
  permissions(host_ / "cleave-127.0.0.2", std::filesystem::perms::owner_all);
  EXPECT_THAT([&] { Connect(); }, FailsWith("no agent of this user made it"));
  EXPECT_EQ(TextOfCopy(file), "kept");
}

TEST_F(OverAnAgent, NoticesAServerOnThePort) {
  Node& node = StartScript(
      "perl -MIO::Socket -e '$s = IO::Socket::INET->new(LocalPort => 5432, Listen => 1, "
      "ReuseAddr => 1); warn qq(up\\n); sleep'");
  ASSERT_TRUE(Becomes([&] { return Log() == "up\n"; }));
  EXPECT_THAT([&] { RunUntilDone(io_, RequireFreePort(node, 5432)); }, FailsWith("port 5432"));
  EXPECT_NO_THROW(RunUntilDone(io_, RequireFreePort(node, 5433)));
}

TEST_F(OverAnAgent, SkipsWhatALoginPrints) {
  machine_.exec.insert(machine_.exec.begin(),
                       {"sh", "-c", R"(printf 'Hello\n{"id": 0}\n{ no end'; exec "$@")", "login"});
  EXPECT_EQ(Connect().data_directory(), host_ / "cleave-127.0.0.2/n1/data");
}

TEST_F(OverAnAgent, QuotesACommandThatFails) {
  machine_.exec = {"sh", "-c", "echo no such pod >&2; exit 1"};
  EXPECT_THAT([&] { Connect(); }, FailsWith("no such pod"));
}

TEST(LogTail, FollowsARotationAndLeavesTheData) {
  const TemporaryDirectory logs, copies;
  LogTail tail(logs, [&](const Json& piece) { WriteLogPiece(copies, piece); });
  logs.Write("data/table", "rows");
  logs.Write("old/a.log", "first");
  tail.Step();
  rename(logs / "old/a.log", logs / "old/a.1");
  logs.Write("old/a.log", "the second");
  tail.Step();
  EXPECT_EQ(TextOfCopy(copies / "old/a.1"), "first");
  EXPECT_EQ(TextOfCopy(copies / "old/a.log"), "the second");
  EXPECT_FALSE(exists(copies / "data"));
}

TEST(LogTail, NoPieceLandsOutsideTheFolder) {
  const TemporaryDirectory run;
  for (const std::string& name : {std::string("a/../../b"), (run / "b").string()}) {
    const Json piece = {{"file", name}};
    EXPECT_THAT([&] { WriteLogPiece(run / "n1", piece); }, FailsWith("wrong piece"));
  }
}

}  // namespace
}  // namespace cleave
