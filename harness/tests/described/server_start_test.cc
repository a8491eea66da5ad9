// Whole runs of descriptions that use "private_tmp", "after_start" and "start_timeout".
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "harness/base/json.h"
#include "harness/cluster/machine_test.h"
#include "harness/tests/program_test.h"

namespace cleave {
namespace {

class DescribedStartEndToEnd : public testing::Test {
 protected:
  void SetUp() override {
    if (!WhyNoNamespaces().empty()) GTEST_SKIP() << WhyNoNamespaces();
  }
  /// The only client keeps the counter itself.
  ProgramResult Run(const char* fields, const std::string& options) const {
    Json json = ParseJson(R"({"name": "mine", "nodes": 2, "offers": {"counter": ["add", "read"]},
      "start": ["sleep", "1000"], "ready": ["true"], "client": ["sh", "client.sh"]})");
    json.update(ParseJson(fields));
    directory_.Write("client.sh", R"(while read -r line; do id=${line#*:}; value=${line#*value\":}
      case $line in *add*) sum=$((sum + ${value%%,*}));; esac
      echo "{\"id\":${id%%,*},\"type\":\"ok\",\"value\":$((sum))}"; done)");
    const std::string file = directory_.Write("mine.json", DumpJson(json));
    return RunCleave("test " + file + " --quiet --concurrency 1 --op-timeout 60s --store " +
                     directory_.path().string() + " " + options);
  }
  std::string Shell(const std::string& command) const {
    return RunShell("cd " + directory_.path().string() + " && " + command).output;
  }
  TemporaryDirectory directory_;
};

TEST_F(DescribedStartEndToEnd, EachStartHasAnEmptyTmpAndIsFollowedByItsCommand) {
  const std::string schedule = directory_.Write("kill.json", R"({"faults": [
      {"at": 0, "f": "start-kill", "value": {"nodes": ["n2"]}},
      {"after": {"ms": 1}, "f": "stop-kill"}]})");
  const ProgramResult result =
      Run(R"({"private_tmp": true, "start": ["sh", "-c",
      "mkdir /tmp/cleave-same-name && test -e {dir}/client.sh && touch up && exec sleep 1000"],
      "up": ["test", "-e", "{data}/up"], "probe_timeout": "5s",
      "after_start": ["sh", "-c", "rm {data}/up && echo {node}"]})",
          "--rate 20 --time-limit 2s --recovery-time 10s --schedule " + schedule);
  EXPECT_THAT(result.output, testing::HasSubstr("every node served again")) << result.output;
  EXPECT_EQ(Shell("cat latest/nodes/n?/after_start.log"), "n1\nn2\nn2\n");
  EXPECT_FALSE(std::filesystem::exists("/tmp/cleave-same-name"));
}

TEST_F(DescribedStartEndToEnd, TheStartEndsAtItsTimeLimit) {
  const ProgramResult result = Run(R"({"ready": ["false"], "start_timeout": "1s"})", "");
  EXPECT_EQ(result.exit_code, 255);
  EXPECT_THAT(result.output, testing::HasSubstr("not ready after 1 s"));
}

}  // namespace
}  // namespace cleave
