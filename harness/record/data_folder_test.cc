// Tests that a run's data stays until somebody decides otherwise.
#include "harness/record/data_folder.h"

#include <gmock/gmock.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <functional>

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

/// The process that has made the data has ended.
void InEndedProcess(const std::function<void()>& work) {
  const pid_t child = fork();
  if (child == 0) {
    work();
    _exit(0);
  }
  waitpid(child, nullptr, 0);
}

KeptData::Run StateOfData(const fs::path& folder) {
  const std::vector<KeptData> all = ListKeptData();
  const auto found = std::ranges::find(all, folder, &KeptData::folder);
  if (found == all.end()) throw std::logic_error(folder.string() + " is not listed");
  return found->state;
}

TEST(DataFolder, ItOutlivesAnyMovesOfItsRunAndItsDeletionByTheUser) {
  const TemporaryDirectory state;
  setenv("XDG_STATE_HOME", state.path().c_str(), 1);
  Random random(1);
  for (int trial = 0; trial < 20; ++trial) {
    const TemporaryDirectory results;
    fs::path place = results / "start";
    InEndedProcess([&] { RunWithData(place / "run"); });
    const fs::path data = DataOfRun(place / "run");
    for (int step = 0; step < 4; ++step) {
      const fs::path from = std::exchange(place, results / std::to_string(step));
      const uint64_t way = random.Below(3);
      if (way == 0) fs::rename(from, place);
      if (way == 1) MoveRuns(from, place);
      if (way == 2) CopyAndDelete(from, place);
      FreeProvisionalData();
      if (way != 1) KeepDataOfRun(place / "run");
      ASSERT_EQ(StateOfData(data), KeptData::kFound) << trial << " " << step;
    }
    fs::remove_all(place);
    FreeProvisionalData();
    EXPECT_TRUE(fs::exists(data / "nodes/n1/data")) << trial;
    EXPECT_EQ(StateOfData(data), KeptData::kMissing);
    FreeKeptData({data});
    EXPECT_FALSE(fs::exists(data));
  }
}

TEST(DataFolder, ADiscardedRunTakesItsDataAlongUnlessACopyIsKnown) {
  const TemporaryDirectory results;
  InEndedProcess([&] { RunWithData(results / "a/run"); });
  const fs::path data = DataOfRun(results / "a/run");
  KeepDataOfCopiedRuns(results / "a", results / "b");
  fs::copy(results / "a", results / "b", fs::copy_options::recursive);
  RemoveRuns(results / "a");
  EXPECT_TRUE(fs::exists(data / "nodes/n1/data"));
  RemoveRuns(results / "b");
  EXPECT_FALSE(fs::exists(data));
}

TEST(DataFolder, ProvisionalDataEndsWithTheParentUnlessItWasKept) {
  const TemporaryDirectory results;
  InEndedProcess([&] {
    const auto [name, value] = *VariablesOfProvisionalData().begin();
    for (const char* run : {"left", "running/kept"}) {
      setenv(name.c_str(), value.c_str(), 1);
      InEndedProcess([&] { RunWithData(results / run); });
    }
    FreeProvisionalData();
    if (DataOfRun(results / "left") != results / "left")
      MoveRuns(results / "running", results / "to");
  });
  FreeProvisionalData();
  EXPECT_EQ(DataOfRun(results / "left"), results / "left");
  EXPECT_TRUE(fs::exists(DataOfRun(results / "to/kept") / "nodes/n1/data"));
  RemoveRuns(results / "to");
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
