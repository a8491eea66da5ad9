// Copies of data are faithful, and stay within their limit.
#include "harness/controller/scene/saved_data.h"

#include <gmock/gmock.h>

#include "harness/base/temporary_directory_test.h"
#include "harness/run/nodes/disk_room.h"
#include "reports/sections/destroyed.h"

namespace cleave {
namespace {

TEST(SavedData, ACopyKeepsHolesModesAndLinks) {
  namespace fs = std::filesystem;
  const TemporaryDirectory from, to;
  fs::resize_file(from.Write("wal", "entry"), 1 << 30);
  fs::permissions(from.path(), fs::perms::owner_all | fs::perms::group_exec);
  fs::create_symlink("/", from.path() / "root");
  EXPECT_LT(CopyData({from.path()}, to.path() / "copy"), 1U << 20);
  EXPECT_EQ(fs::file_size(to.path() / "copy/wal"), 1U << 30);
  EXPECT_EQ(fs::status(to.path() / "copy").permissions(), fs::status(from.path()).permissions());
  EXPECT_EQ(fs::read_symlink(to.path() / "copy/root"), "/");
}

TEST(SavedData, ANewCopyDisplacesTheOldestUnlessItIsTooLargeItself) {
  const TemporaryDirectory data, run;
  ASSERT_GT(RoomForEvidence(run.path()), 1U << 20) << "the disk is nearly full";
  SavedData saved(run.path(), 1 << 20);
  data.Write("log", std::string(400'000, 'x'));
  for (const char* name : {"a", "b", "c"}) EXPECT_EQ(saved.Save(name, {{"n1", {data.path()}}}), "");
  data.Write("log", std::string(2'000'000, 'x'));
  EXPECT_EQ(saved.Save("d", {{"n1", {data.path()}}}),
            "the data takes 2 MiB, and --save-data allows 1 MiB");
  using testing::Field;
  EXPECT_THAT(SavedCopies(run.path()),
              testing::ElementsAre(Field(&SavedCopy::name, "b"), Field(&SavedCopy::name, "c")));
  EXPECT_FALSE(std::filesystem::exists(run.path() / "saved/a"));
}

}  // namespace
}  // namespace cleave
