// Tests which changes of a disk count as the store's data.
#include "harness/cluster/disk/stored_data.h"

#include <gtest/gtest.h>
#include <unistd.h>

namespace cleave {
namespace {

void StartServerOn(StoredData* disk, int life) {
  disk->ServerStarts();
  disk->Changed("server.pid", 0);
  disk->Changed("journal", 0);
  disk->Changed("tmp/library-" + std::to_string(life) + ".so", 0);
}

TEST(DataOnDisk, IsWhatGoesBeyondTheFilesOfEachStart) {
  for (int restarts = 0; restarts < 3; ++restarts) {
    StoredData disk;
    StartServerOn(&disk, 0);
    disk.Prepared();
    for (int life = 1; life <= restarts; ++life) StartServerOn(&disk, life);
    EXPECT_FALSE(disk.any());
    disk.Changed("journal", 0);
    EXPECT_TRUE(disk.any());
  }
}

TEST(DataOnDisk, IsNotInAMappedFileThatHasTheIdOfItsProcess) {
  StoredData disk;
  const std::string counters = "tmp/counters/" + std::to_string(getpid());
  disk.ServerStarts();
  disk.Changed(counters, getpid());
  disk.Prepared();
  disk.Changed(counters, 0);
  EXPECT_FALSE(disk.any());
  disk.Changed("segments/0", getpid());
  EXPECT_TRUE(disk.any());
}

}  // namespace

}  // namespace cleave
