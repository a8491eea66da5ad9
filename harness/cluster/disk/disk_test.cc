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

TEST_F(DiskTest, KeepsTheContentsOfAFileThatHasReplacedAnotherOne) {
  Write("replaced", 0, "old", fsync);
  Write("other", 0, "new");
  fs::rename(At("other"), At("replaced"));
  Write("third", 0, "", fsync);
  LosePower();
  EXPECT_EQ(Read("replaced"), "new");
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

TEST_F(DiskTest, OnlyExt4SavesAFileBecauseItReplacesAnother) {
  for (const bool strict : {false, true}) {
    Write("state", 0, "old", fsync);
    Write("next", 0, "new");
    fs::rename(At("next"), At("state"));
    ASSERT_EQ(fsync(ScopedFd(open(folder_.c_str(), O_RDONLY)).get()), 0);
    disk_->LosePower({.strict = strict});
    EXPECT_EQ(Read("state"), strict ? "" : "new");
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
  EXPECT_GT(sizes.size(), 4u) << "the append is still torn";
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
    bool remapped = true;  // it is new, or its blocks have changed

    void Write(size_t offset, const std::string& data) {
      for (size_t at = offset; at < offset + data.size(); at = at / 4096 * 4096 + 4096) {
        const size_t page = at / 4096 * 4096;
        if (durable.find_first_not_of('\0', page) >= page + 4096) remapped = true;
      }
      if (now.size() < offset + data.size()) now.resize(offset + data.size());
      now.replace(offset, data.size(), data);
    }
    void Resize(size_t size) {
      remapped = remapped || size != now.size();
      now.resize(size);
    }
    /// Returns whether the journal is committed.
    bool Sync() {
      const bool resized = now.size() != std::exchange(durable, now).size();
      return std::exchange(remapped, false) || resized;
    }
  };
  using Folder = std::map<std::string, std::shared_ptr<File>>;

  Folder now, durable;

  void Sync(const std::string& name, bool only_data) {
    if (now.at(name)->Sync() || !only_data) durable = now;
  }
  void Rename(const std::string& from, const std::string& to) {
    if (now.contains(to)) now.at(from)->Sync();
    now[to] = now.at(from);
    now.erase(from);
  }
  void LosePower() {
    now = durable;
    for (auto& [name, file] : now) *file = {file->durable, file->durable, false};
  }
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
        if (!exists) model.now[name] = std::make_shared<Model::File>();
        const size_t offset = random.Below(model.now[name]->now.size() + 1);
        const std::string data(random.Below(9000), static_cast<char>('A' + random.Below(26)));
        model.now[name]->Write(offset, data);
        Write(name, static_cast<off_t>(offset), data);
        break;
      }
      case 2:
        model.now[name]->Resize(random.Below(20'000));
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
        model.now.erase(name);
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
