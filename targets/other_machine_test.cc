// What targets do differently for a node that shares no files with the controller. Whole runs over
// ssh are in harness/cluster/remote/lab/targets_test.py.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "harness/base/write_file.h"
#include "harness/run/faults/file_damage.h"
#include "harness/run/nodes/on_node.h"
#include "targets/common/node_programs.h"
#include "targets/common/upload.h"
#include "targets/described/described_commands.h"
#include "targets/migration/shared_files.h"
#include "targets/postgres/server.h"
#include "targets/registry.h"
#include "targets/testing/loopback_cluster.h"
#include "targets/testing/run_awaitable.h"

namespace cleave {
namespace {

namespace fs = std::filesystem;
using testing::HasSubstr;

/// Its tasks and their results travel as text.
class FarNode : public LoopbackNode {
 public:
  using LoopbackNode::LoopbackNode;
  NodeSite site() const override { return {true, log_directory(), log_directory(), {}}; }
  asio::awaitable<Json> Perform(Json task) override {
    const Json received = ParseJson(DumpJson(task));
    const Json result = co_await LoopbackNode::Perform(received);
    co_return ParseJson(DumpJson(result));
  }
};

class OtherMachine : public testing::Test {
 protected:
  void Put(const std::string& name, const std::string& text) const {
    fs::create_directories((here_ / name).parent_path());
    WriteFile(here_ / name, text);
  }
  fs::path There(const std::string& name) const { return UploadedPath(node_, here_ / name); }
  template <class T>
  std::string ErrorOf(asio::awaitable<T> task) {
    try {
      RunAwaitable(io_, std::move(task));
    } catch (const std::runtime_error& error) {
      return error.what();
    }
    return "";
  }

  TemporaryDirectory here_, there_;
  asio::io_context io_;
  FarNode node_{"n1", "127.0.0.1", there_};
  DescribedCommands commands_{here_ / "store/store.json", {}, ""};
  const Placeholders values_ = {{"data", "/"}, {"dir", "/"}};
};

TEST_F(OtherMachine, GetsEveryByteOfAnUpload) {
  Random random(1);
  std::string bytes(600'000, '\0');
  for (char& byte : bytes) byte = static_cast<char>(random.Next());
  const std::vector<size_t> sizes = {0, 1, 262'144, 600'000};
  for (const size_t size : sizes) Put("store/a b/" + std::to_string(size), bytes.substr(0, size));
  fs::create_symlink("a b", here_ / "store/link");
  for (int i = 0; i < 2; ++i) RunAwaitable(io_, Upload(node_, here_ / "store"));
  for (const size_t size : sizes) {
    const std::string name = "store/link/" + std::to_string(size);
    EXPECT_EQ(FirstDifference(here_ / name, There(name)), std::nullopt) << size;
  }
}

TEST_F(OtherMachine, GetsNeitherHiddenFilesNorStoredRuns) {
  for (const char* name : {"s/.env", "s/run/test.json", "s/run/nodes/x", "s/test.json"})
    Put(name, "x");
  RunAwaitable(io_, Upload(node_, here_ / "s"));
  EXPECT_THAT(RunAwaitable(io_, LookOn(node_, There("s"))).entries,
              testing::ElementsAre("test.json"));
}

TEST_F(OtherMachine, KeepsFilesThatCleaveDidNotMake) {
  Put("own/file", "precious");
  const fs::path& data = node_.data_directory();
  fs::create_symlink(here_ / "own", data / "link");
  const Json damage = {{"file", "link/file"}, {"kind", "truncate"}, {"bytes", 3}};
  EXPECT_THAT(ErrorOf(DamageOn(node_, damage)), HasSubstr("outside"));
  EXPECT_THAT(ErrorOf(WriteOn(node_, data / "link/file", "")), HasSubstr("outside"));
  EXPECT_THAT(ErrorOf(RemoveOn(node_, here_ / "own")), HasSubstr("outside"));
  EXPECT_THAT(ErrorOf(RemoveOn(node_, data / "..")), HasSubstr("outside"));
  EXPECT_EQ(RunAwaitable(io_, WipeOn(node_)), 0);
  EXPECT_EQ(RunAwaitable(io_, ReadOn(node_, here_ / "own/file")), "precious");
}

TEST_F(OtherMachine, IsNamedWhenItLacksAProgram) {
  EXPECT_THAT(ErrorOf(FindProgramOn(node_, "no-such-server", "etcd", "")),
              HasSubstr("no-such-server is not installed on n1 (127.0.0.1)"));
  const Deployment what = {.programs = {{"start", {"./server"}}}};
  Put("store/store.json", "");
  EXPECT_THAT(ErrorOf(commands_.Deploy(node_, what, values_)), HasSubstr("./server on n1"));
}

TEST_F(OtherMachine, RunsProbesExceptThoseOfTheClient) {
  Put("store/client.sh", "pwd");
  Put("common/ask.sh", "pwd");
  Put("unused/file", "");
  const Deployment what = {.questions = {{"ready", {"sh", "../common/ask.sh"}},
                                         {"leader", {"sh", "client.sh", "leader"}}},
                           .client = {"sh", "client.sh", "{ip}"}};
  RunAwaitable(io_, commands_.Deploy(node_, what, values_));
  const auto folder_of = [&](const std::string& field) {
    const ChildOptions child = commands_.OnNode(node_, field, what.questions.at(field), values_);
    return RunAwaitable(io_, commands_.Run(node_, field, child, kCheckTime)).output;
  };
  EXPECT_EQ(folder_of("ready"), fs::canonical(There("store")).string() + "\n");
  EXPECT_EQ(folder_of("leader"), fs::canonical(here_ / "store").string() + "\n");
  EXPECT_FALSE(fs::exists(There("unused")));
}

TEST_F(OtherMachine, NeedsNoInterpreterForScriptsInTheClientsLanguage) {
  Put("store/setup.js", "");
  const Deployment what = {.questions = {{"setup", {"no-such-node", "setup.js"}}},
                           .client = {"no-such-node", "client.js"}};
  RunAwaitable(io_, commands_.Deploy(node_, what, values_));
  EXPECT_EQ(commands_.RemoteFor(node_, "setup"), nullptr);
}

TEST_F(OtherMachine, GetsNoFolderThatNoCommandUses) {
  Put("store/letters", "");
  const Deployment what = {.programs = {{"start", {"sleep", "1"}}}};
  RunAwaitable(io_, commands_.Deploy(node_, what, values_));
  EXPECT_FALSE(fs::exists(There("store")));
}

TEST_F(OtherMachine, HasAPostgresThatTrustsSingleAddresses) {
  const std::set<std::string> admitted = {"10.0.0.1", "fd00::1"};
  EXPECT_EQ(PostgresAccessRules(admitted),
            "host all,replication all 10.0.0.1/32 trust\n"
            "host all,replication all fd00::1/128 trust\n");
}

TEST_F(OtherMachine, RefusesOnlyMigrationsThatShareFolders) {
  const auto why = [](const char* name, size_t nodes) {
    return WhyItNeedsSharedFiles(ReadMigration(FindTarget(name)->file), nodes);
  };
  EXPECT_THAT(why("postgres-backup", 1), HasSubstr("recovery"));
  EXPECT_THAT(why("table-store-sync", 2), HasSubstr("sync.js uses WORK"));
  EXPECT_EQ(why("dual-writes", 2), "");
  EXPECT_EQ(why("mysql-dump", 1), "");
}

}  // namespace
}  // namespace cleave
