// Tests what is read from and changed in the files of a node that was killed.
#include "targets/mariadb/galera_state.h"

#include <gtest/gtest.h>

#include <stdexcept>

#include "harness/base/temporary_directory_test.h"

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
  const TemporaryDirectory data;
  data.Write("tc.log", "\xfe\x23\x05\x74 prepared transactions");
  RemoveClosedCoordinatorLog(data);
  EXPECT_TRUE(std::filesystem::exists(data / "tc.log"));
  data.Write("tc.log", "A\x23\x05\x74");
  RemoveClosedCoordinatorLog(data);
  EXPECT_FALSE(std::filesystem::exists(data / "tc.log"));
  RemoveClosedCoordinatorLog(data);
}

}  // namespace
}  // namespace cleave
