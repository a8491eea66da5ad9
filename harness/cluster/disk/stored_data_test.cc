// Tests which changes of a disk count as the store's data.
#include "harness/cluster/disk/stored_data.h"

#include <gtest/gtest.h>
#include <unistd.h>

namespace cleave {
namespace {

using enum StoredData::Change;

void StartServerOn(StoredData* disk, int life) {
  disk->ServerStarts();
  disk->Changed("server.pid", kOverwritten, 0);
  disk->Changed("journal", kOverwritten, 0);
  disk->Changed("tmp/library-" + std::to_string(life) + ".so", kOverwritten, 0);
}

TEST(DataOnDisk, IsWhatGoesBeyondTheFilesOfEachStart) {
  for (int restarts = 0; restarts < 3; ++restarts) {
    StoredData disk;
    StartServerOn(&disk, 0);
    disk.Prepared();
    for (int life = 1; life <= restarts; ++life) StartServerOn(&disk, life);
    EXPECT_FALSE(disk.any());
    disk.Changed("journal", kOverwritten, 0);
    EXPECT_TRUE(disk.any());
  }
}

TEST(DataOnDisk, IsNotInAMappedFileThatHasTheIdOfItsProcess) {
  StoredData disk;
  const std::string counters = "tmp/counters/" + std::to_string(getpid());
  disk.ServerStarts();
  disk.Changed(counters, kOverwritten, getpid());
  disk.Prepared();
  disk.Changed(counters, kOverwritten, 0);
  EXPECT_FALSE(disk.any());
  disk.Changed("segments/0", kOverwritten, getpid());
  EXPECT_TRUE(disk.any());
}

TEST(DataOnDisk, IsNoFileThatItsServerOnlyAppendsTo) {
  for (const bool before : {false, true}) {
    StoredData disk;
    disk.ServerStarts();
    disk.ReliedOn("settings");
    if (before) disk.ReliedOn("journal-1");
    disk.Prepared();
    disk.Changed("access.log", kMade, 0);
    disk.ServerStarts();
    disk.Changed("access.log", kMade, 0);
    for (int i = 0; i < 100; ++i) disk.Changed("access.log", kAppended, 0);
    EXPECT_FALSE(disk.any());
    disk.Changed("journal-2", kAppended, 0);
    EXPECT_EQ(disk.any(), before);
    disk.ReliedOn("journal-2");
    EXPECT_TRUE(disk.any());
  }
}

TEST(DataOnDisk, MayBeInNamesAlone) {
  StoredData disk;
  disk.ServerStarts();
  disk.Prepared();
  for (const char* name : {"set/1", "set/2"}) disk.Changed(name, kMade, 0);
  EXPECT_TRUE(disk.any());
}

}  // namespace

}  // namespace cleave
