// Tests what is read from and changed in the files of a node that was killed.
#include "targets/mariadb/galera_state.h"

#include <gtest/gtest.h>

#include <stdexcept>

#include "harness/base/write_file.h"
#include "targets/testing/loopback_cluster.h"
#include "targets/testing/run_awaitable.h"

namespace cleave {
namespace {

TEST(GaleraState, TheLastRecoveredPositionIsUsed) {
  EXPECT_EQ(RecoveredGaleraPosition("2026-01-01  0:00:00 0 [Note] WSREP: Recovered position: "
                                    "c1ea5e00-0000-11ee-8000-000000000000:7\n"
                                    "2026-01-01  0:00:09 0 [Note] WSREP: Recovered position: "
                                    "c1ea5e00-0000-11ee-8000-000000000000:12,0-1-2\n"),
            "c1ea5e00-0000-11ee-8000-000000000000:12,0-1-2");
  EXPECT_EQ(RecoveredGaleraPosition("WSREP: Recovered position: " + FirstGaleraPosition()),
            "c1ea5e00-0000-11ee-8000-000000000000:0");
}

TEST(GaleraState, ALogWithoutAPositionIsAnError) {
  EXPECT_THROW(RecoveredGaleraPosition("[ERROR] InnoDB: corrupt\n"), std::runtime_error);
}

TEST(GaleraState, OnlyACoordinatorLogThatWasClosedIsRemoved) {
  asio::io_context io;
  const LoopbackCluster cluster(1);
  Node& node = *cluster.nodes()[0];
  const std::filesystem::path& data = node.data_directory();
  WriteFile(data / "tc.log", "\xfe\x23\x05\x74 prepared transactions");
  RunAwaitable(io, RemoveClosedCoordinatorLog(node, data));
  EXPECT_TRUE(std::filesystem::exists(data / "tc.log"));
  WriteFile(data / "tc.log", "A\x23\x05\x74");
  RunAwaitable(io, RemoveClosedCoordinatorLog(node, data));
  EXPECT_FALSE(std::filesystem::exists(data / "tc.log"));
  RunAwaitable(io, RemoveClosedCoordinatorLog(node, data));
}

}  // namespace
}  // namespace cleave
