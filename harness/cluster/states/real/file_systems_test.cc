// Plays generated programs on real file systems and on the recording disk. A copy of the real one's
// image has what a power loss would leave, and that must be among the recorded states.
#include <gtest/gtest.h>
#include <sched.h>
#include <sys/mount.h>

#include <format>

#include "harness/base/temporary_directory_test.h"
#include "harness/cluster/disk/disk.h"
#include "harness/cluster/states/testing/can_leave.h"
#include "harness/cluster/states/testing/random_program.h"

namespace cleave {
namespace {

struct RealFileSystem {
  const char *name, *make;
  CrashRules rules;
  /// btrfs can lose the file that a move from another folder replaces, and the move too. No program
  /// could survive that, so the rules leave it out.
  bool tears_moves = false;
};
void PrintTo(const RealFileSystem& system, std::ostream* out) { *out << system.name; }

bool MovesOverAFile(const Recording& recording) {
  const auto moves = [&](size_t call) { return recording.OldNameOf(call) != nullptr; };
  return std::ranges::any_of(recording.files(), [&](const Recording::File& file) {
    return std::ranges::any_of(file.replacements, moves);
  });
}

class RealFileSystems : public testing::TestWithParam<RealFileSystem> {
 protected:
  void SetUp() override {
    // The mounts end with the namespace, and their loop devices with them.
    if (unshare(CLONE_NEWNS) < 0 || access("/dev/loop-control", W_OK) < 0) {
      GTEST_SKIP() << "only root can mount loop devices";
    }
    Checked(mount("none", "/", nullptr, MS_REC | MS_PRIVATE, nullptr), "making mounts private");
    if (!Shell(std::format("modprobe {0} 2>&1; grep -qw {0} /proc/filesystems", GetParam().name))) {
      GTEST_SKIP() << "this kernel lacks the file system";
    }
    ASSERT_TRUE(Shell(
        std::format("mkdir real copy && {} image && mount -o loop image real", GetParam().make)));
  }
  void TearDown() override { umount2((top_ / "real").c_str(), MNT_DETACH); }

  bool Shell(const std::string& line) const {
    const std::string whole =
        std::format("cd {} && {{ {}; }} >/dev/null", top_.path().string(), line);
    return std::system(whole.c_str()) == 0;
  }

  /// Another program's syncs commit the journal between the calls. After the last one, the kernel
  /// writes some pages, as it would do by itself later.
  FileTree LeftByRealOne(uint64_t seed, std::string* story) {
    const std::filesystem::path folder = top_ / "real/data", other = top_ / "real/other";
    remove_all(folder);
    PlantFiles(folder);
    Checked(syncfs(ScopedFd(open(folder.c_str(), O_RDONLY)).get()), "syncfs");
    Random random(seed), kernel(~seed);
    const auto commit = [&] {
      const ScopedFd unrelated(open(other.c_str(), O_WRONLY | O_CREAT | O_APPEND, 0600));
      EXPECT_EQ(write(unrelated.get(), "x", 1) + fsync(unrelated.get()), 1);
    };
    *story = PlayRandomProgram(folder, random, [&] {
      // The rules assume that each write gives its file a new time, so the clock must have ticked.
      std::this_thread::sleep_for(std::chrono::milliseconds(11));
      if (kernel.Chance(0.15)) commit();
    });
    for (const auto& entry : std::filesystem::recursive_directory_iterator(folder)) {
      if (!kernel.Chance(0.4)) continue;
      sync_file_range(ScopedFd(open(entry.path().c_str(), O_RDONLY)).get(),
                      kernel.Between(0, 1) * kDiskPage, kernel.Between(0, 1) * kDiskPage,
                      SYNC_FILE_RANGE_WRITE | SYNC_FILE_RANGE_WAIT_AFTER);
    }
    if (kernel.Chance(0.4)) commit();
    // Freezing would save all data. So the image is copied until it has not changed meanwhile.
    EXPECT_TRUE(
        Shell("until before=$(stat -c %y image) && sleep 0.02 && cp --sparse=always image left && "
              "test \"$before\" = \"$(stat -c %y image)\"; do :; done"));
    // The kernel would take the copy for the original, so that is unmounted meanwhile.
    EXPECT_TRUE(Shell("umount real && mount -o loop left copy"));
    const FileTree left = ReadTree(top_ / "copy/data");
    EXPECT_TRUE(Shell("umount copy && rm left && mount -o loop image real"));
    return left;
  }

  Recording Record(uint64_t seed) {
    const std::filesystem::path folder = top_ / "recorded";
    remove_all(folder);
    PlantFiles(folder);
    const FileTree start = ReadTree(folder);
    DiskRecorder recorder;
    {
      const Disk disk(folder, top_ / "removed", &recorder);
      Random random(seed);
      PlayRandomProgram(folder, random);
    }
    return {start, recorder.Finish()};
  }

  TemporaryDirectory top_;
};

TEST_P(RealFileSystems, EachPowerLossIsAmongTheStatesOfItsRules) {
  const uint64_t seeds = getenv("CLEAVE_NIGHTLY") != nullptr ? 600 : 100;
  uint64_t harmed = 0;
  for (uint64_t seed = 0; seed < seeds; ++seed) {
    std::string story;
    const Recording recording = Record(seed);
    if (GetParam().tears_moves && MovesOverAFile(recording)) continue;
    const FileTree left = LeftByRealOne(seed, &story);
    const CrashPoint point(recording, GetParam().rules, recording.calls().size());
    EXPECT_TRUE(CanLeave(point, left)) << "seed " << seed << "\n" << story << TreeInWords(left);
    harmed += left->Hash() != recording.End()->Hash();
  }
  EXPECT_GT(harmed, seeds / 3);
}

INSTANTIATE_TEST_SUITE_P(
    Each, RealFileSystems,
    testing::Values(
        RealFileSystem{"ext4",
                       "truncate -s 64M image && "
                       "mkfs.ext4 -q -T default -E lazy_itable_init=0,lazy_journal_init=0",
                       CrashRules::kExt4},
        RealFileSystem{"xfs", "truncate -s 300M image && mkfs.xfs -q", CrashRules::kStrict},
        RealFileSystem{"btrfs", "truncate -s 256M image && mkfs.btrfs -q", CrashRules::kStrict,
                       true}),
    testing::PrintToStringParamName());

}  // namespace
}  // namespace cleave
