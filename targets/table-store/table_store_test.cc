// Tests Table Store's client and its local server. If the official SDK is missing, installs it.
#include <fcntl.h>
#include <gtest/gtest.h>
#include <sys/file.h>
#include <unistd.h>

#include <filesystem>

#include "harness/base/environment.h"
#include "harness/run/nodes/command.h"
#include "targets/common/cache.h"
#include "targets/described/user_target.h"
#include "targets/described_targets.h"
#include "targets/install.h"
#include "targets/testing/target_test_fixture.h"

namespace cleave {
namespace {

using namespace std::chrono_literals;

const std::filesystem::path kFolder = std::filesystem::path(__FILE__).parent_path();
const std::filesystem::path kFile = kFolder / "table-store.json";

/// Why the target cannot run here, or "". Only one process at a time installs the SDK.
std::string WhyNotInstalled() {
  const int lock = open(kFile.c_str(), O_RDONLY | O_CLOEXEC);
  flock(lock, LOCK_EX);
  std::string why, said;
  for (const bool again : {false, true}) {
    try {
      why = "";
      DescribedTarget(kFile).require_installed();
      break;
    } catch (const std::runtime_error& error) {
      why = error.what() + ("\n" + said);
    }
    if (again) break;
    testing::internal::CaptureStderr();
    RunInstallCommands(DescribedTarget(kFile));
    said = testing::internal::GetCapturedStderr();
  }
  close(lock);
  return why;
}

class TableStoreTest : public TargetTestFixture {
 protected:
  TableStoreTest() : TargetTestFixture(DescribedTarget(kFile), 30s, {"server.log"}) {}
  void SetUp() override {
    const std::string why = WhyNotInstalled();
    if (!why.empty()) GTEST_SKIP() << why;
  }
};

TEST_F(TableStoreTest, TheServerAnswersTheOfficialSdkAsTheServiceDoes) {
  const std::vector<std::string> argv = {"/usr/bin/env", "node", "--test", "server_test.js"};
  ChildOptions options = {argv, MinimalEnvironment("/"), kFolder, -1, -1, -1};
  options.environment["NODE_PATH"] = ProgramsFolder("table-store") / "node_modules";
  const CommandResult result = Run(RunCommand(options, 120s));
  EXPECT_TRUE(result.succeeded) << result.ending << "\n" << result.output;
}

TEST_F(TableStoreTest, ARegisterSurvivesAKillAndIsSwappedOnlyIfItHoldsTheExpectedValue) {
  START_NODES(1);
  const auto client = target_->Open(NodeOf(0), 0);
  EXPECT_EQ(Ok(*client, "read", nullptr, "k"), Json(nullptr));
  Ok(*client, "cas", {nullptr, 4}, "k");
  Run(NodeOf(0).Kill());
  Invoke(*client, "write", 5, "k");  // It may not know yet that its connection has ended.
  ExpectOutcome(Invoke(*client, "write", 5, "k"), Outcome::kFail, "connection-refused");
  Run(target_->Start(NodeOf(0)));
  AwaitReady();
  EXPECT_EQ(Invoke(*client, "cas", {nullptr, 9}, "k").observed, Json(4));
  Ok(*client, "cas", {4, 6}, "k");
  EXPECT_EQ(Ok(*client, "read", nullptr, "k"), Json(6));
}

TEST_F(TableStoreTest, AScanHasTheOrdersThatWereWrittenAndNotDeleted) {
  StartNodes(1, MakeTarget("rows"));
  const auto client = target_->Open(NodeOf(0), 0);
  EXPECT_FALSE(Ok(*client, "scan", "destination").contains("orders"));
  for (int id : {10, 9, 8}) Ok(*client, "write", id + 100, id);
  Ok(*client, "write", nullptr, 9);
  EXPECT_EQ(Ok(*client, "scan", "destination").at("orders"), Json({8, 108, 10, 110}));
}

}  // namespace
}  // namespace cleave
