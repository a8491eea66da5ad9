// Tests that a run's data lives as long as the run, and that only clean logs leave it.
#include "harness/run/record/data_folder.h"

#include <gmock/gmock.h>

#include <fstream>

#include "harness/base/random.h"
#include "harness/base/read_file.h"
#include "harness/base/temporary_directory_test.h"
#include "harness/base/write_file.h"
#include "harness/run/logins/secrets.h"
#include "harness/run/record/published_logs.h"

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
  EXPECT_EQ(fs::status(data).permissions(), fs::perms::owner_all);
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

TEST(PublishedLogs, ASecretIsHiddenWhereverItLiesAndTheDataStaysBehind) {
  AddSecret("open%20sesame");
  Random random(1);
  const TemporaryDirectory run;
  PublishedLogs logs(run.path(), false);
  const fs::path node = logs.home() / "nodes/n1";
  for (const char* folder : {"data/log", "cores", "sub", "before-damage"})
    fs::create_directories(node / folder);
  std::map<std::string, std::string> expected;
  for (const char* name : {"a.log", "b.log.1", "sub/c.txt", "packets.pcap"}) {
    const std::string filler((1 << 20) - random.Below(12), '.');
    WriteFile(node / name, filler + "open sesame!");
    expected[name] = filler + "***********!";
  }
  for (const char* name :
       {"data/table", "cores/core", "before-damage/table", "old.log.gz", "data/log/text.log"}) {
    WriteFile(node / name, "open sesame");
  }
  expected["data-logs/log/text.log"] = "***********";
  WriteFile(node / "data/journal.log", std::string("\0\1", 2));
  fs::create_symlink(run.Write("outside", "mine"), node / "link.log");
  EXPECT_THAT(logs.Publish(), testing::IsEmpty());
  std::map<std::string, std::string> published;
  for (const auto& entry : fs::recursive_directory_iterator(run / "nodes/n1")) {
    if (entry.is_directory()) continue;
    published[entry.path().lexically_relative(run / "nodes/n1")] = ContentOfFile(entry);
  }
  EXPECT_TRUE(published == expected);
}

TEST(PublishedLogs, DuringTheRunOnlyWholeCleanLinesArrive) {
  AddSecret("abracadabra");
  const TemporaryDirectory run;
  PublishedLogs logs(run.path(), false);
  fs::create_directory(logs.home() / "nodes/n1");
  std::ofstream log(logs.home() / "nodes/n1/server.log");
  const auto published_after = [&](const char* more) {
    const std::string before = ContentOfFile(run / "nodes/n1/server.log");
    log << more << std::flush;
    for (int i = 0; i < 6000 && ContentOfFile(run / "nodes/n1/server.log") == before; ++i) {
      std::this_thread::sleep_for(std::chrono::milliseconds(10));
    }
    return ContentOfFile(run / "nodes/n1/server.log");
  };
  EXPECT_EQ(published_after("ready\nlogin abraca"), "ready\n");
  EXPECT_EQ(published_after("dabra\n"), "ready\nlogin ***********\n");
}

}  // namespace
}  // namespace cleave
