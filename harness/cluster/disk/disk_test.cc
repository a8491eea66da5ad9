// Ordinary system calls on a disk that loses power.
#include "harness/cluster/disk/disk.h"

#include <gtest/gtest.h>

#include <set>

#include "harness/cluster/disk/disk_test_fixture.h"

namespace cleave {
namespace {

namespace fs = std::filesystem;

// The kernel never releases this folder, so LeakSanitizer sees whether the disk frees its listing.
TEST_F(DiskTest, LosesPowerWhileAFolderIsOpen) {
  Write("log", 0, "synced", fsync);
  const ScopedFd folder(Checked(open(folder_.c_str(), O_RDONLY | O_DIRECTORY), "the folder"));
  LosePower();
  EXPECT_EQ(Read("log"), "synced");
}

TEST_F(DiskTest, KeepsWhatWasSyncedAndLosesTheRest) {
  Write("log", 0, "synced ", fsync);
  Write("log", 7, "lost");
  Write("new", 0, "lost, too");
  EXPECT_EQ(Read("log"), "synced lost");
  const LostData lost = LosePower();
  EXPECT_EQ(Read("log"), "synced ");
  EXPECT_EQ(Read("new"), "none");
  EXPECT_EQ(lost.bytes, 13u);
  EXPECT_EQ(lost.files, 2u);
  EXPECT_EQ(lost.names, 1u);
}

TEST_F(DiskTest, LosesNothingAtAnotherPowerLossWithoutWrites) {
  Write("log", 0, "synced", fsync);
  LosePower();
  EXPECT_EQ(LosePower().bytes, 0u);
  EXPECT_EQ(Read("log"), "synced");
}

TEST_F(DiskTest, BringsBackWhatWasRemovedOrReplaced) {
  Write("kept", 0, "kept", fsync);
  Write("replaced", 0, "old", fsync);
  fs::create_directory(At("folder"));
  disk_->Sync();
  Write("other", 0, "new");
  fs::rename(At("other"), At("replaced"));
  fs::remove(At("kept"));
  fs::remove(At("folder"));
  EXPECT_EQ(Read("replaced"), "new");
  LosePower();
  EXPECT_EQ(Read("kept"), "kept");
  EXPECT_EQ(Read("replaced"), "old");
  EXPECT_TRUE(fs::is_directory(At("folder")));
}

TEST_F(DiskTest, BringsBackTheDataBetweenTheHolesOfALargeFileThatWasCut) {
  std::string whole(4 << 20, '\0');
  for (const off_t at : {10, (1 << 20) - 2, 3 << 20, (4 << 20) - 4}) {
    Write("sparse", at, "data", fsync);
    whole.replace(at, 4, "data");
  }
  fs::resize_file(At("sparse"), 12);
  LosePower();
  EXPECT_TRUE(Read("sparse") == whole);
}

TEST_F(DiskTest, TheSyncOfAFileThatHasNotChangedSavesNoName) {
  for (const bool changes : {false, true}) {
    Write("lock", 0, "1", fsync);
    Write("new", 0, "");
    Write("lock", 0, changes ? "2" : "", fsync);
    LosePower();
    EXPECT_EQ(Read("new"), changes ? "" : "none");
  }
}

TEST_F(DiskTest, TheJournalHasTruncationsAndHolesWithTheNames) {
  for (const bool strict : {false, true}) {
    const std::string old(2 * kDiskPage, 'o');
    for (const char* name : {"cut", "holed"}) Write(name, 0, old);
    disk_->Sync();
    fs::resize_file(At("cut"), 1);
    constexpr int kPunch = FALLOC_FL_PUNCH_HOLE | FALLOC_FL_KEEP_SIZE;
    ASSERT_EQ(fallocate(ScopedFd(open(At("holed").c_str(), O_RDWR)).get(), kPunch, 0, kDiskPage),
              0);
    ASSERT_EQ(fsync(ScopedFd(open(folder_.c_str(), O_RDONLY)).get()), 0);
    disk_->LosePower({.strict = strict});
    EXPECT_EQ(Read("cut").size(), strict ? old.size() : 1);
    EXPECT_EQ(Read("holed").find('o'), strict ? 0 : kDiskPage);
  }
}

TEST_F(DiskTest, ATornAppendEndsWithAWriteOrAPageAndMayHaveZeros) {
  for (const bool zeros : {false, true}) {
    std::set<size_t> sizes, first_zeros;
    for (uint64_t seed = 0; seed < 150; ++seed) {
      fs::remove(At("log"));
      Write("log", 0, "head", fsync);
      Write("log", 4, std::string(996, 'a'));
      Write("log", 1000, std::string(4000, 'b'));
      disk_->LosePower({.torn = true, .seed = seed, .zeros = zeros});
      sizes.insert(Read("log").size());
      first_zeros.insert(Read("log").find('\0'));
    }
    EXPECT_EQ(sizes, (std::set<size_t>{4, 1000, 4096, 5000}));
    EXPECT_EQ(first_zeros.contains(4), zeros);
    EXPECT_EQ(first_zeros.size() > 1, zeros);
  }
}

TEST_F(DiskTest, OnlyAStrictPowerLossKeepsALaterNameWithoutAnEarlierOne) {
  for (const bool strict : {false, true}) {
    bool seen = false;
    for (uint64_t seed = 0; seed < 50; ++seed) {
      for (const char* name : {"first", "second"}) fs::remove(At(name));
      disk_->Sync();
      for (const char* name : {"first", "second"}) Write(name, 0, "");
      disk_->LosePower({.torn = true, .seed = seed, .strict = strict});
      seen = seen || (exists(At("second")) && !exists(At("first")));
    }
    EXPECT_EQ(seen, strict);
  }
}

TEST_F(DiskTest, TearsWritesAtSectors) {
  const std::string old(64 * 512, 'o'), young(64 * 512, 'y');
  Write("page", 0, old, fsync);
  Write("page", 0, young);
  LosePower(true);
  const std::string left = Read("page");
  ASSERT_EQ(left.size(), old.size());
  int kept = 0;
  for (size_t sector = 0; sector < left.size(); sector += 512) {
    const std::string part = left.substr(sector, 512);
    EXPECT_TRUE(part == std::string(512, 'o') || part == std::string(512, 'y'));
    kept += part[0] == 'y';
  }
  EXPECT_GT(kept, 8);
  EXPECT_LT(kept, 56);
}

TEST_F(DiskTest, SyncsEachWriteOfAFileOpenedWithODsync) {
  Write("log", 0, "", fsync);
  const ScopedFd file(Checked(open(At("log").c_str(), O_WRONLY | O_DSYNC), "log"));
  ASSERT_EQ(write(file.get(), "synced", 6), 6);
  LosePower();
  EXPECT_EQ(Read("log"), "synced");
}

TEST_F(DiskTest, ARemovedFileThatIsStillOpenCanBeUsed) {
  const ScopedFd file(Checked(open(At("t").c_str(), O_RDWR | O_CREAT, 0600), "t"));
  fs::remove(At("t"));
  ASSERT_EQ(pwrite(file.get(), "abc", 3, 0), 3);
  struct stat attributes = {};
  ASSERT_EQ(fstat(file.get(), &attributes), 0);
  EXPECT_EQ(attributes.st_size, 3);
  EXPECT_EQ(attributes.st_nlink, 0u);
}

TEST_F(DiskTest, ListsFoldersWithMoreNamesThanOneAnswerHolds) {
  for (int i = 0; i < 1000; ++i) Write("file-with-a-long-name-" + std::to_string(i), 0, "");
  EXPECT_EQ(std::distance(fs::directory_iterator(folder_), fs::directory_iterator()), 1000);
}

TEST_F(DiskTest, Ext4SavesOnlyTheSizeOfAFileThatReplacesAnother) {
  for (const bool strict : {false, true}) {
    Write("state", 0, "old", fsync);
    Write("next", 0, "new");
    fs::rename(At("next"), At("state"));
    ASSERT_EQ(fsync(ScopedFd(open(folder_.c_str(), O_RDONLY)).get()), 0);
    disk_->LosePower({.strict = strict});
    EXPECT_EQ(Read("state"), std::string(strict ? 0 : 3, '\0'));
  }
}

TEST_F(DiskTest, IsFullAndSaysSoUntilItIsHealed) {
  Write("log", 0, "0123456789");
  disk_->failures().Begin({.kind = DiskTrouble::kFull});
  EXPECT_EQ(fs::space(folder_).available, 0u);
  const ScopedFd file(Checked(open(At("log").c_str(), O_RDWR), "log"));
  EXPECT_EQ(pwrite(file.get(), "x", 1, 0), 1) << "there is room for what is overwritten";
  const std::string record(600, 'r');
  EXPECT_EQ(pwrite(file.get(), record.data(), 600, 10), 600) << "and in the last block";
  EXPECT_EQ(pwrite(file.get(), record.data(), 600, 610), 414) << "which takes what fits";
  EXPECT_EQ(pwrite(file.get(), record.data(), 186, 1024), -1);
  EXPECT_EQ(errno, ENOSPC);
  EXPECT_EQ(Read("log"), "x123456789" + std::string(1014, 'r'));
  EXPECT_EQ(disk_->failures().Struck(DiskTrouble::kFull), 2u);
  disk_->failures().End(DiskTrouble::kFull);
  EXPECT_EQ(pwrite(file.get(), "x", 1, 1024), 1);
}

TEST_F(DiskTest, ADiskThatLiesLosesWhatItSaidToHaveSynced) {
  Write("log", 0, "old", fsync);
  disk_->failures().Begin({.kind = DiskTrouble::kLies});
  Write("log", 0, "new", fsync);
  LosePower();
  EXPECT_EQ(Read("log"), "old");
}

TEST_F(DiskTest, FailsWithIoErrors) {
  disk_->failures().Begin({.kind = DiskTrouble::kErrors});
  EXPECT_EQ(open(At("log").c_str(), O_RDWR | O_CREAT, 0600), -1);
  EXPECT_EQ(errno, EIO);
}

/// pg_autoctl replaces its state in this way, and once had none after a power loss.
TEST_F(DiskTest, ATornPowerLossReplacesAFileOrKeepsTheOldOne) {
  Write("state", 0, "old", fsync);
  std::set<std::string> seen;
  for (uint64_t seed = 0; seed < 50; ++seed) {
    Write("state.new", 0, "new", fsync);
    fs::rename(At("state.new"), At("state"));
    LosePower(true, seed);
    seen.insert(Read("state"));
    fs::remove(At("state.new"));
    Write("state", 0, "old", fsync);
  }
  EXPECT_EQ(seen, (std::set<std::string>{"new", "old"}));
}

/// InnoDB allocates a new table in this way, and refuses a file that has only a part of that size.
TEST_F(DiskTest, ATornPowerLossKeepsOrLosesAnAllocatedSizeAsAWhole) {
  constexpr size_t kAllocated = 65536, kAppended = 20000;
  std::set<size_t> sizes;
  for (uint64_t seed = 0; seed < 50; ++seed) {
    fs::remove(At("table"));
    Write("table", 0, "head", fsync);
    ASSERT_EQ(fallocate(ScopedFd(open(At("table").c_str(), O_RDWR)).get(), 0, 0, kAllocated), 0);
    Write("table", kAllocated, std::string(kAppended, 'x'));
    LosePower(true, seed);
    sizes.insert(Read("table").size());
  }
  EXPECT_EQ(std::set(sizes.begin(), sizes.upper_bound(kAllocated)),
            (std::set<size_t>{4, kAllocated}));
  EXPECT_GT(sizes.size(), 3u) << "the append is still torn";
}

TEST_F(DiskTest, CanFailForSomeFilesOnly) {
  Write("log", 0, "old");
  disk_->failures().Begin({.kind = DiskTrouble::kErrors, .files = "/log"});
  const ScopedFd data(open(At("data").c_str(), O_RDWR | O_CREAT, 0600));
  EXPECT_EQ(pwrite(data.get(), "x", 1, 0), 1);
  const ScopedFd log(open(At("log").c_str(), O_RDWR));
  EXPECT_EQ(pwrite(log.get(), "x", 1, 10), -1);
  EXPECT_EQ(errno, EIO);
}

TEST_F(DiskTest, FdatasyncCommitsNamesIfItsPagesHadNoBlocks) {
  const std::string zeros(8192, '\0');
  const std::pair<std::function<int(int)>, bool> ways[] = {
      {[](int file) { return fallocate(file, 0, 0, 8192); }, true},
      {[](int file) { return ftruncate(file, 8192); }, true},
      {[&](int file) { return write(file, zeros.data(), 8192) == 8192 ? 0 : -1; }, false}};
  for (const auto& [make_room, commits] : ways) {
    for (const bool strict : {false, true}) {
      for (const char* name : {"next", "log"}) fs::remove(At(name));
      disk_->Sync();
      {
        const ScopedFd file(open(At("next").c_str(), O_WRONLY | O_CREAT, 0600));
        ASSERT_EQ(make_room(file.get()), 0);
        ASSERT_EQ(fdatasync(file.get()), 0);
      }
      fs::rename(At("next"), At("log"));
      Write("log", 4096, "entry", fdatasync);
      disk_->LosePower({.strict = strict});
      EXPECT_EQ(fs::exists(At("log")), commits && !strict);
    }
  }
}

TEST_F(DiskTest, FdatasyncCommitsTheNameOfANewEmptyFile) {
  Write("mark", 0, "", fdatasync);
  LosePower();
  EXPECT_EQ(Read("mark"), "");
}

/// The same rules in the plainest way: whole copies of what is durable.
class Model {
 public:
  struct File {
    std::string now, durable;
    std::map<int, size_t> sizes;    // that the journal has got, by their steps
    int changed = 0, remapped = 0;  // steps
    std::set<size_t> unplaced;      // pages that get their blocks at a sync
  };
  using Folder = std::map<std::string, std::shared_ptr<File>>;

  Folder now;

  void Write(const std::string& name, size_t offset, const std::string& data) {
    Step();
    if (!now.contains(name)) now[name] = std::make_shared<File>(File{"", "", {}, step_, step_, {}});
    File& file = *now[name];
    if (data.empty()) return;
    for (size_t page = offset / 4096 * 4096; page < offset + data.size(); page += 4096) {
      if (file.now.find_first_not_of('\0', page) >= page + 4096) file.unplaced.insert(page);
    }
    file.changed = step_;
    if (file.now.size() < offset + data.size()) file.remapped = step_;
    file.now.resize(std::max(file.now.size(), offset + data.size()));
    file.now.replace(offset, data.size(), data);
  }
  void Resize(const std::string& name, size_t size) {
    File& file = *now[name];
    file.changed = Step();
    if (size == file.now.size()) return;
    file.remapped = step_;
    file.now.resize(file.sizes[step_] = size);
    file.unplaced.erase(file.unplaced.lower_bound(size), file.unplaced.end());
  }
  void Sync(const std::string& name, bool only_data) {
    File& file = *now[name];
    Step();
    if (!std::exchange(file.unplaced, {}).empty()) file.changed = file.remapped = step_;
    file.durable = file.now;
    file.sizes.clear();
    committed_ = std::max(committed_, only_data ? file.remapped : file.changed);
  }
  void Remove(const std::string& name) {
    Step();
    now.erase(name);
  }
  void Rename(const std::string& from, const std::string& to) {
    File& file = *now[from];
    Step();
    if (now.contains(to)) {
      if (!std::exchange(file.unplaced, {}).empty()) file.remapped = step_;
      file.sizes[step_] = file.now.size();
    }
    file.changed = Step();
    now[to] = now[from];
    now.erase(from);
  }
  void LosePower() {
    Step();
    now = names_[committed_];
    for (auto& [name, file] : now) {
      for (const auto& [step, size] : file->sizes) {
        if (step <= committed_) file->durable.resize(size);
      }
      *file = {file->durable, file->durable, {}, 0, 0, {}};
    }
    committed_ = step_;
  }

 private:
  int Step() {
    names_.push_back(now);
    return ++step_;
  }

  std::vector<Folder> names_;  // after each step
  int step_ = 0, committed_ = 0;
};

TEST_F(DiskTest, AgreesWithAModelOnRandomOperations) {
  Random random(7);
  Model model;
  for (int step = 0; step < 4000; ++step) {
    const std::string name(1, static_cast<char>('a' + random.Below(4)));
    const bool exists = model.now.contains(name);
    SCOPED_TRACE("step " + std::to_string(step) + " on " + name);
    switch (random.Below(exists ? 8 : 1)) {
      case 0:
      case 1: {
        const size_t offset = random.Below(exists ? model.now[name]->now.size() + 1 : 1);
        const std::string data(random.Below(9000), static_cast<char>('A' + random.Below(26)));
        model.Write(name, offset, data);
        Write(name, static_cast<off_t>(offset), data);
        break;
      }
      case 2:
        model.Resize(name, random.Below(20'000));
        fs::resize_file(At(name), model.now[name]->now.size());
        break;
      case 3:
      case 4: {
        const bool only_data = random.Chance(0.5);
        model.Sync(name, only_data);
        Write(name, 0, "", only_data ? fdatasync : fsync);
        break;
      }
      case 5:
        model.Remove(name);
        fs::remove(At(name));
        break;
      case 6: {
        const std::string to(1, static_cast<char>('a' + random.Below(4)));
        if (to == name) break;
        model.Rename(name, to);
        fs::rename(At(name), At(to));
        break;
      }
      default:
        if (random.Chance(0.7)) break;
        model.LosePower();
        LosePower();
    }
    for (const char* file : {"a", "b", "c", "d"}) {
      const std::string expected = model.now.contains(file) ? model.now[file]->now : "none";
      ASSERT_TRUE(Read(file) == expected)
          << file << " has " << Read(file).size() << " bytes, not " << expected.size();
    }
  }
}

}  // namespace
}  // namespace cleave
