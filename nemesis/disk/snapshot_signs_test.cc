// Tests which changes of a data folder count as a compaction.
#include "nemesis/disk/snapshot_signs.h"

#include <gtest/gtest.h>

#include "harness/base/temporary_directory_test.h"

namespace cleave {
namespace {

class Compaction : public testing::Test {
 protected:
  /// Gives the file this size and age, or removes it, and looks at the folder.
  bool After(const std::string& name, size_t bytes, int age_in_hours = 1) {
    const std::string file = data_.Write(name, std::string(bytes, 'x'));
    std::filesystem::last_write_time(
        file, std::filesystem::file_time_type::clock::now() - std::chrono::hours(age_in_hours));
    if (bytes == 0) std::filesystem::remove(file);
    return watch_.Look(data_.path());
  }
  TemporaryDirectory data_;
  CompactionWatch watch_;
};

TEST_F(Compaction, ALogMustStaySmallerAndNotJustBeRewritten) {
  for (const size_t bytes : {1000, 5000, 10, 5100, 4900, 500}) EXPECT_FALSE(After("log", bytes));
  EXPECT_TRUE(After("log", 900));
}

TEST_F(Compaction, AFileThatARenameReplacesCountsUnlessItIsSmall) {
  const auto replace = [this](const std::string& name, size_t bytes) {
    std::filesystem::rename(data_.Write("draft", std::string(bytes, 'x')), data_.path() / name);
    return watch_.Look(data_.path());
  };
  EXPECT_FALSE(After("vote", 20));
  EXPECT_FALSE(replace("vote", 20));
  EXPECT_FALSE(After("journal", 5000));
  EXPECT_TRUE(replace("journal", 4900));
}

TEST_F(Compaction, AnOldSegmentThatGoesCountsButNoDraftOrSmallFile) {
  for (const size_t bytes : {5000, 0, 0}) EXPECT_FALSE(After("state.tmp", bytes, -1));
  for (const size_t bytes : {20, 0, 0}) EXPECT_FALSE(After("pid", bytes));
  for (const size_t bytes : {5000, 0}) EXPECT_FALSE(After("wal/1", bytes));
  EXPECT_TRUE(After("wal/2", 5000));
}

}  // namespace
}  // namespace cleave
