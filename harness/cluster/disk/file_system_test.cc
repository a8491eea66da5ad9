// Random file operations on a node's disk and on the machine's own file system must agree.
#include <sys/mman.h>
#include <sys/wait.h>
#include <sys/xattr.h>

#include "harness/cluster/disk/disk_test_fixture.h"

namespace cleave {
namespace {

std::string ContentsDigest(int file) {
  struct stat about = {};
  if (fstat(file, &about) < 0) return "closed";
  std::string data(about.st_size + 1, '\0');
  data.resize(Checked(pread(file, data.data(), data.size(), 0), "reading"));
  return std::to_string(about.st_nlink) + " links, " + std::to_string(about.st_size) + " bytes, " +
         std::to_string(std::hash<std::string>()(data));
}

std::map<std::string, std::string> TreeDigest(const std::filesystem::path& root) {
  std::map<std::string, std::string> tree;
  for (const auto& entry : std::filesystem::recursive_directory_iterator(root)) {
    tree[entry.path().lexically_relative(root)] =
        entry.is_symlink() ? "to " + read_symlink(entry.path()).string()
        : entry.is_directory()
            ? "folder"
            : ContentsDigest(ScopedFd(open(entry.path().c_str(), O_RDONLY)).get());
  }
  return tree;
}

/// Two with the same seed make the same calls, each below its own root.
class RandomFileUser {
 public:
  RandomFileUser(std::filesystem::path root, uint64_t seed, bool tmpfile)
      : root_(std::move(root)), random_(seed), tmpfile_(tmpfile) {}

  /// Makes one call, and says all that it could see of it. Calls from 0 to 2 sync.
  std::string Step(int first_call = 0) {
    const int64_t call = random_.Between(first_call, 27);
    ScopedFd& file = files_[random_.Below(std::size(files_))];
    const long result = call < 15 ? UseFile(call, file.get()) : UseName(call, file);
    const std::string outcome = result < 0 ? strerror(errno) : std::to_string(result);
    return "call " + std::to_string(call) + ": " + outcome + ", " + ContentsDigest(file.get());
  }

 private:
  std::string Name() {
    constexpr const char* kNames[] = {"a", "b", "c", "d", "a/a", "a/b", "b/a", "b/b", "a/a/a"};
    return root_ / kNames[random_.Below(std::size(kNames))];
  }

  long UseFile(int64_t call, int file) {
    const off_t at = random_.Between(0, 20'000), size = random_.Between(1, 9000);
    std::string data(size, static_cast<char>(random_.Between('a', 'z')));
    const char* const key = at % 2 == 0 ? "user.x" : "user.y";
    switch (call) {
      case 0: return at % 2 == 0 ? fsync(file) : fdatasync(file);
      case 1:
        return fsync(ScopedFd(open((at % 3 == 0 ? root_.string() : Name()).c_str(), 0)).get());
      case 2:
      case 3: return Poke(file, at, call == 2);
      case 4: return ftruncate(file, at);
      case 5: return fallocate(file, at % 2 == 0 ? 0 : FALLOC_FL_KEEP_SIZE, at, size);
      case 6: return fallocate(file, FALLOC_FL_PUNCH_HOLE | FALLOC_FL_KEEP_SIZE, at, size);
      case 7: return fsetxattr(file, key, data.data(), size % 20, static_cast<int>(at % 3));
      case 8: return fgetxattr(file, key, data.data(), size % 30) < 0 ? -1 : data[0];
      case 9: return size % 2 == 0 ? fremovexattr(file, key) : flistxattr(file, nullptr, 0);
      case 10:
        return linkat(AT_FDCWD, ("/proc/self/fd/" + std::to_string(file)).c_str(), AT_FDCWD,
                      Name().c_str(), AT_SYMLINK_FOLLOW);
      case 11: return write(file, data.data(), data.size());
      default: return pwrite(file, data.data(), data.size(), at);
    }
  }

  long UseName(int64_t call, ScopedFd& file) {
    const std::string name = Name(), other = Name();
    const auto keep = [&](int opened) { return opened < 0 ? -1 : (file = ScopedFd(opened), 0); };
    constexpr int kFlags[] = {0, O_EXCL, O_TRUNC, O_APPEND};
    switch (call) {
      case 15:
      case 16: return mkdir(name.c_str(), 0700);
      case 17: return rmdir(name.c_str());
      case 18:
      case 19: return unlink(name.c_str());
      case 20: return link(name.c_str(), other.c_str());
      case 21: return symlink("d", name.c_str());
      case 22:
      case 23: return renameat2(AT_FDCWD, name.c_str(), AT_FDCWD, other.c_str(), random_.Below(3));
      case 24: return tmpfile_ ? keep(open(root_.c_str(), O_TMPFILE | O_RDWR, 0600)) : 0;
      default: return keep(open(name.c_str(), O_RDWR | O_CREAT | kFlags[random_.Below(4)], 0600));
    }
  }

  static long Poke(int file, off_t at, bool synced) {
    if (lseek(file, 0, SEEK_END) <= at) return 0;
    // In a child: munmap locks the address space while it waits for the disk, whose thread is in
    // this process and may need memory.
    const pid_t child = Checked(fork(), "fork");
    if (child == 0) {
      void* const mapped = mmap(nullptr, at + 1, PROT_READ | PROT_WRITE, MAP_SHARED, file, 0);
      if (mapped == MAP_FAILED) _exit(1);
      static_cast<char*>(mapped)[at] = '!';
      if (synced && msync(mapped, at + 1, MS_SYNC) < 0) _exit(2);
      _exit(munmap(mapped, at + 1));
    }
    int status = 0;
    Checked(waitpid(child, &status, 0), "waitpid");
    return status;
  }

  std::filesystem::path root_;
  Random random_;
  bool tmpfile_;
  ScopedFd files_[3] = {ScopedFd(), ScopedFd(), ScopedFd()};
};

class RandomFiles : public DiskTest {
 protected:
  /// FUSE has O_TMPFILE since Linux 6.1.
  bool HasTmpfile() const {
    return ScopedFd(open(folder_.c_str(), O_TMPFILE | O_RDWR, 0600)).get() >= 0;
  }
  void Use(uint64_t seed, int first_call) {
    RandomFileUser user(folder_, seed, HasTmpfile());
    for (int step = 0; step < 100; ++step) user.Step(first_call);
  }
  const uint64_t seeds_ = getenv("CLEAVE_NIGHTLY") != nullptr ? 400 : 20;
};

TEST_F(RandomFiles, TheDiskAgreesWithTheMachinesFileSystem) {
  const std::filesystem::path real = temporary_ / "real";
  create_directory(real);
  for (uint64_t seed = 0; seed < seeds_; ++seed) {
    RandomFileUser ours(folder_, seed, HasTmpfile()), theirs(real, seed, HasTmpfile());
    for (int step = 0; step < 200; ++step) {
      ASSERT_EQ(ours.Step(), theirs.Step()) << "seed " << seed << ", step " << step;
    }
    ASSERT_EQ(TreeDigest(folder_), TreeDigest(real)) << "seed " << seed;
    // A correct program syncs each file and each folder, and then loses nothing.
    for (const auto& [name, digest] : TreeDigest(real)) {
      fsync(ScopedFd(open(At(name).c_str(), O_NOFOLLOW)).get());
    }
    fsync(ScopedFd(open(folder_.c_str(), O_RDONLY)).get());
    disk_->LosePower({.torn = seed % 2 == 0, .seed = seed, .strict = seed % 4 < 2});
    ASSERT_EQ(TreeDigest(folder_), TreeDigest(real)) << "after the power loss, seed " << seed;
  }
}

TEST_F(RandomFiles, AStrictPowerLossUndoesAnyMixOfSyncedFoldersAndLeavesNothingBehind) {
  const auto names = [&] {
    std::string text;
    for (const auto& [name, digest] : TreeDigest(folder_)) text += name + " " + digest[0] + "\n";
    return text;
  };
  for (uint64_t seed = 0; seed < seeds_; ++seed) {
    Use(seed, 0);
    disk_->LosePower({.torn = seed % 2 == 0, .seed = seed, .strict = true});
    const std::string before = names();
    Use(seed + seeds_, 2);  // syncs no folder
    disk_->LosePower({.strict = true});
    ASSERT_EQ(names(), before) << "seed " << seed;
    ASSERT_TRUE(is_empty(temporary_ / "removed")) << "seed " << seed;
  }
}

}  // namespace
}  // namespace cleave
