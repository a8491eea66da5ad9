// Tests which containers must not be ended. The objects have the form of Docker's `inspect`.
#include "harness/cluster/remote/store_limits.h"

#include <gmock/gmock.h>

#include "harness/run/nodes/socket_table.h"

namespace cleave {
namespace {

TEST(StoreLimits, NoContainerEndsWhoseDataWouldVanish) {
  struct Row {
    const char *container, *fleeting, *why, *running = "{}";
  };
  const Row rows[] = {
      {"{}", "[]", ""},
      {R"({"HostConfig": {"AutoRemove": true}})", "[]", "--rm"},
      {R"({"Config": {"Labels": {"com.docker.swarm.task.id": "x"}}})", "[]", "Swarm"},
      {R"({"HostConfig": {"Tmpfs": {"/fast": "mode=1777"}}})", "[]", "erase /fast"},
      {R"({"HostConfig": {"Tmpfs": {"/tmpdata": ""}}})", "[]", "erase /tmpdata"},
      {R"({"Mounts": [{"Type": "tmpfs", "Destination": "/db"}]})", "[]", "erase /db"},
      {R"({"Mounts": [{"Type": "volume", "Destination": "/db"}]})", R"([{"path": "/db"}])", "/db"},
      {R"({"Mounts": [{"Type": "bind", "Destination": "/db"}]})", R"([{"path": "/db"}])", ""},
      {R"({"Mounts": [{"Type": "bind", "Destination": "/db"},
                      {"Type": "volume", "Destination": "/db/wal"}]})",
       R"([{"path": "/db/wal"}])", "erase /db/wal"},
      {R"({"HostConfig": {"Tmpfs": {"/tmp": "", "/run/db": ""}}})", R"([{"path": "/tmp"}])", ""},
      {"{}", R"([{"path": "/dev/shm", "data": "/dev/shm/db"}])", "holds /dev/shm/db"},
      {R"({"HostConfig": {"Tmpfs": {"/a/b": ""}}})", "[]", "", R"({"disposable": ["/a/"]})"},
      {"null", R"([{"path": "/private"}])", ""},
      {"null", R"([{"path": "/tmp", "data": "/tmp/db"}])", "holds /tmp/db"}};
  for (const Row& row : rows) {
    const Machine machine = {.running = ParseJson(row.running)};
    const std::string why =
        CheckRestartIsSafe(machine, ParseJson(row.container), ParseJson(row.fleeting)).error_or("");
    EXPECT_EQ(why.empty(), *row.why == '\0') << row.container << why;
    EXPECT_THAT(why, testing::HasSubstr(row.why));
  }
}

TEST(SocketTable, ReadsBothFamilies) {
  const auto sockets = ParseSocketTable(
      "sl local_address rem_address st tx_queue rx_queue tr tm->when retrnsmt uid timeout inode\n"
      "0: 0200007F:18EB 00000000:0000 0A 0:0 0:0 0 0 0 77 1\n"
      "1: 00000000000000000000000000000000:1538 0:0 0A 0:0 0:0 0 0 0 78 1\n"
      "2: 0000000000000000FFFF00000100000A:1538 5:6 01 0:0 0:0 0 0 0 79 1\n");
  ASSERT_EQ(sockets.size(), 3U);
  EXPECT_THAT(sockets[0], testing::FieldsAre("127.0.0.2", 6379, testing::_, true, false, "77"));
  EXPECT_EQ(sockets[1].address, "");
  EXPECT_THAT(sockets[2], testing::FieldsAre("10.0.0.1", 5432, "5:6", false, true, "79"));
}

}  // namespace
}  // namespace cleave
