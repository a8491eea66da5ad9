// Failed syncs, full disks and many files, as Linux treats them.
#include "harness/cluster/disk/disk_test_fixture.h"

namespace cleave {
namespace {

class FailingDisk : public DiskTest {
 protected:
  ScopedFd OpenLog() const {
    return ScopedFd(Checked(open(At("log").c_str(), O_RDWR | O_CREAT, 0600), "log"));
  }
  void FailSync(const ScopedFd& file) {
    disk_->failures().Begin({.kind = DiskTrouble::kErrors});
    EXPECT_EQ(fsync(file.get()), -1);
    disk_->failures().End(DiskTrouble::kErrors);
  }
  /// 0 or the error.
  static int WritePage(const ScopedFd& file, off_t page) {
    const std::string data(kDiskPage, 'x');
    return pwrite(file.get(), data.data(), data.size(), page * kDiskPage) < 0 ? errno : 0;
  }
};

TEST_F(FailingDisk, NoLaterSyncSavesTheDataOfAFailedOne) {
  Write("log", 0, "old", fsync);
  const ScopedFd file = OpenLog();
  Write("log", 0, "newer");
  FailSync(file);
  EXPECT_EQ(fsync(file.get()), 0);
  disk_->Sync();
  EXPECT_EQ(Read("log"), "newer");
  LosePower();
  EXPECT_EQ(Read("log"), std::string("old\0\0", 5));
}

TEST_F(FailingDisk, DataThatIsWrittenAgainAfterAFailedSyncIsSaved) {
  const ScopedFd file = OpenLog();
  Write("log", 0, "new");
  FailSync(file);
  Write("log", 0, "new", fsync);
  LosePower();
  EXPECT_EQ(Read("log"), "new");
}

TEST_F(FailingDisk, AFailedReadCountsOnlyIfTheProgramSeesIt) {
  Write("log", 0, "old", fsync);
  disk_->failures().Begin({.kind = DiskTrouble::kErrors, .share = 0.4});
  int errors = 0;
  for (int i = 0; i < 100; ++i) {
    const ScopedFd file = OpenLog();
    const uint64_t before = disk_->failures().Struck(DiskTrouble::kErrors);
    char byte = 0;
    const bool failed = pread(file.get(), &byte, 1, 0) < 0;
    errors += failed;
    EXPECT_TRUE(failed || disk_->failures().Struck(DiskTrouble::kErrors) == before);
  }
  EXPECT_GT(errors, 0);
  EXPECT_GT(disk_->failures().Struck(DiskTrouble::kErrors), 0U);
}

TEST_F(FailingDisk, EachOpenFileLearnsOnceOfAFailedSync) {
  const ScopedFd first = OpenLog(), second = OpenLog();
  EXPECT_EQ(WritePage(second, 0), 0);
  FailSync(first);
  EXPECT_EQ(fsync(second.get()), -1);
  EXPECT_EQ(fsync(second.get()), 0);
  EXPECT_EQ(fsync(OpenLog().get()), 0);
}

TEST_F(FailingDisk, AServerThatEndsAfterAFailedSyncFindsWhatTheDiskHas) {
  Write("log", 0, "old", fsync);
  Write("log", 0, "newer");
  FailSync(OpenLog());
  EXPECT_EQ(Read("log"), "old");
  EXPECT_EQ(std::filesystem::file_size(At("log")), 3u);
  EXPECT_EQ(LosePower().bytes, 0u);
}

TEST_F(FailingDisk, AFullDiskHonoursFallocateAlsoAfterAPowerLoss) {
  ASSERT_EQ(fallocate(OpenLog().get(), 0, 0, 2 * kDiskPage), 0);
  ASSERT_EQ(fallocate(OpenLog().get(), FALLOC_FL_KEEP_SIZE, 0, 4 * kDiskPage), 0);
  disk_->Sync();
  LosePower();
  disk_->failures().Begin({.kind = DiskTrouble::kFull});
  const ScopedFd file = OpenLog();
  EXPECT_EQ(WritePage(file, 1), 0);
  EXPECT_EQ(WritePage(file, 3), 0);
  EXPECT_EQ(WritePage(file, 4), ENOSPC);
  EXPECT_EQ(posix_fallocate(file.get(), 0, 4 * kDiskPage), 0);
  EXPECT_EQ(posix_fallocate(file.get(), 0, 5 * kDiskPage), ENOSPC);
  ASSERT_EQ(ftruncate(file.get(), kDiskPage), 0);
  EXPECT_EQ(WritePage(file, 2), ENOSPC);
}

TEST_F(FailingDisk, AFullDiskRefusesWritesIntoHoles) {
  const ScopedFd file = OpenLog();
  ASSERT_EQ(fallocate(file.get(), 0, 0, 3 * kDiskPage), 0);
  ASSERT_EQ(fallocate(file.get(), FALLOC_FL_PUNCH_HOLE | FALLOC_FL_KEEP_SIZE, kDiskPage, kDiskPage),
            0);
  disk_->failures().Begin({.kind = DiskTrouble::kFull});
  ASSERT_EQ(ftruncate(file.get(), 100 * kDiskPage), 0);
  EXPECT_EQ(WritePage(file, 1), ENOSPC);
  EXPECT_EQ(WritePage(file, 50), ENOSPC);
  EXPECT_EQ(WritePage(file, 0), 0);
  EXPECT_EQ(WritePage(file, 2), 0);
}

TEST_F(FailingDisk, ManyFilesNeedFewDescriptors) {
  const auto count = [](const std::filesystem::path& folder) {
    return std::distance(std::filesystem::directory_iterator(folder), {});
  };
  const int files = getenv("CLEAVE_NIGHTLY") != nullptr ? 100'000 : 1000;
  const auto descriptors = [&count] {
    int64_t all = 0;
    for (const auto& thread : std::filesystem::directory_iterator("/proc/self/task")) {
      all += count(thread.path() / "fd");
    }
    return all;
  };
  const auto before = descriptors();
  for (int i = 0; i < files; ++i) Write(std::to_string(i), 0, "x");
  for (int i = 0; i < files; i += 2) std::filesystem::resize_file(At(std::to_string(i)), 2);
  EXPECT_EQ(count(folder_), files);
  EXPECT_LT(descriptors(), before + 200);
}

}  // namespace
}  // namespace cleave
