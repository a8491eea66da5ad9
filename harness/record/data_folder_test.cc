// Tests that a run's data lives as long as the run.
#include "harness/record/data_folder.h"

#include <gmock/gmock.h>

#include "harness/base/random.h"
#include "harness/base/read_file.h"
#include "harness/base/temporary_directory_test.h"
#include "harness/base/write_file.h"

namespace cleave {
namespace {

namespace fs = std::filesystem;

fs::path RunWithData(const fs::path& run) {
  const fs::path data = MakeDataFolder(run);
  fs::create_directories(data / "nodes/n1/data");
  return data;
}

TEST(DataFolder, OnlyItsOwnerCanEnterItAndItLiesOutsideTheResults) {
  const TemporaryDirectory results;
  const fs::path data = RunWithData(results / "run");
  EXPECT_EQ(DataOfRun(results / "run"), data);
  // A folder inherits the setgid bit of its parent, which lets nobody in.
  EXPECT_EQ(fs::status(data).permissions() & fs::perms::all, fs::perms::owner_all);
  EXPECT_EQ(*data.lexically_relative(results.path()).begin(), "..");
  RemoveServerData(results / "run");
  EXPECT_FALSE(fs::exists(data));
}

/// As mv does it between two file systems.
void CopyAndDelete(const fs::path& from, const fs::path& to) {
  fs::copy(from, to, fs::copy_options::recursive);
  fs::remove_all(from);
}

void LetMonthPass(const fs::path& data) {
  std::error_code not_missed;
  last_write_time(data / "missed", fs::file_time_type::clock::now() - std::chrono::days(31),
                  not_missed);
}

TEST(DataFolder, ItOutlivesAnyMovesOfItsRunAndIsFreedAfterIt) {
  // The commands of other tests would note the times too.
  const TemporaryDirectory state;
  setenv("XDG_STATE_HOME", state.path().c_str(), 1);
  Random random(1);
  for (int trial = 0; trial < 50; ++trial) {
    const TemporaryDirectory results;
    fs::path place = results / "start";
    const fs::path data = RunWithData(place / "run");
    for (int step = 0; step < 4; ++step) {
      const fs::path from = std::exchange(place, results / std::to_string(step));
      const uint64_t way = random.Below(3);
      if (way == 0) fs::rename(from, place);
      if (way == 1) MoveRuns(from, place);
      if (way == 2) CopyAndDelete(from, place);
      FreeDataOfDeletedRuns();
      if (random.Below(2) == 0) {
        KeepDataOfRun(place / "run");
        LetMonthPass(data);
        FreeDataOfDeletedRuns();
      }
      ASSERT_TRUE(fs::exists(DataOfRun(place / "run") / "nodes/n1/data")) << trial << " " << step;
    }
    fs::remove_all(place);
    FreeDataOfDeletedRuns();
    LetMonthPass(data);
    FreeDataOfDeletedRuns();
    EXPECT_FALSE(fs::exists(data)) << trial;
  }
}

TEST(DataFolder, ARunFromElsewhereCannotNameAFolderOfTheUser) {
  const TemporaryDirectory top;
  const fs::path precious = top.Write("mine/saved/letter", "dear");
  top.Write("run/data-folder.txt", (top / "mine").string() + "\n");
  EXPECT_EQ(DataOfRun(top / "run"), top / "run");
  RemoveServerData(top / "run");
  EXPECT_EQ(ContentOfFile(precious), "dear");
}

}  // namespace
}  // namespace cleave
