// Tests the forms of a cluster file, and what it refuses.
#include "harness/cluster/remote/cluster_file.h"

#include <gmock/gmock.h>

#include "harness/base/suggest.h"
#include "harness/base/temporary_directory_test.h"
#include "harness/cluster/remote/agent_command.h"

namespace cleave {
namespace {

ClusterFile ClusterOfText(const std::string& text) {
  const TemporaryDirectory folder;
  return ReadClusterFile(folder.Write("cluster.json", text));
}

TEST(ClusterFile, SshHostsAreNumberedAndTheirKeysChecked) {
  const ClusterFile file = ClusterOfText(R"({"ssh": ["a", "me@b"], "ssh_config": "/my config"})");
  ASSERT_EQ(file.machines.size(), 2u);
  EXPECT_EQ(file.machines[1].Title(), "n2 (ssh me@b)");
  const std::string command = Join(AgentCommand(file.machines[1]), "|");
  EXPECT_THAT(command, testing::HasSubstr("|-oStrictHostKeyChecking=yes|"));
  EXPECT_THAT(command, testing::HasSubstr("|-oControlMaster=no|-oControlPath=none|"));
  EXPECT_THAT(command, testing::EndsWith("|-F|/my config|--|me@b|sh"));
}

TEST(ClusterFile, ANodeOverridesTheTopLevel) {
  const ClusterFile file = ClusterOfText(R"({"version": 1, "sudo": true, "agent": "/a", "nodes": [
      {"exec": ["enter"], "address": "FD00:0::1"},
      {"container": "c", "engine": "podman", "sudo": false}]})");
  EXPECT_EQ(file.machines[0].address, "fd00::1");
  EXPECT_EQ(Join(AgentCommand(file.machines[0]), " "), "enter sudo -n /a serve");
  EXPECT_EQ(Join(AgentCommand(file.machines[1]), " "),
            "podman exec -i --privileged --user 0 c /a serve");
}

TEST(ClusterFile, ATokenInACommandIsNotShown) {
  const ClusterFile file = ClusterOfText(R"({"nodes": [{"exec": ["enter", "--token=abcdef"]}]})");
  EXPECT_EQ(file.machines[0].label, "enter --token=***");
}

TEST(ClusterFile, NamesWhatIsWrong) {
  const std::pair<const char*, const char*> cases[] = {
      {"{", "line 1"},
      {"[]", "expected an object"},
      {"{}", "exactly one of"},
      {R"({"ssh": ["a"], "containers": ["b"]})", "exactly one of"},
      {R"({"version": 2, "hosts": []})", "version 2"},
      {R"({"shh": ["a"]})", "did you mean 'ssh'"},
      {R"({"ssh": "a"})", "must be a list"},
      {R"({"nodes": []})", "1 to 50"},
      {R"({"nodes": [7]})", "node n1: expected an object"},
      {R"({"ssh": ["a", "a"]})", "node n2: ssh a is named twice"},
      {R"({"ssh": ["a"], "sudo": "yes"})", "true or false"},
      {R"({"ssh": ["a"], "running": {"port": 65536}})", "1 to 65535"},
      {R"({"ssh": ["a;b"]})", "only letters"},
      {R"({"ssh": ["-V"]})", "must not begin with -"},
      {R"({"containers": ["--latest"]})", "must not begin with -"},
      {R"({"ssh": ["a"], "directory": "/it's"})", "only letters"},
      {R"({"ssh": ["a"], "agent": "/$HOME"})", "only letters"},
      {R"({"ssh": ["a"], "directory": "here"})", "absolute"},
      {R"({"ssh": ["a"], "directory": "/dev/shm"})", "find empty"},
      {R"({"nodes": [{"ssh": "a", "address": "0.0.0.0"}]})", "no machine's address"},
      {R"({"nodes": [{"ssh": "a", "running": true}, {"ssh": "b"}]})", "or none"},
  };
  for (const auto& each : cases) {
    EXPECT_THAT([&] { ClusterOfText(each.first); },
                testing::ThrowsMessage<UsageError>(testing::HasSubstr(each.second)));
  }
}

}  // namespace
}  // namespace cleave
