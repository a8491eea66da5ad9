// See random_program.h.
#include "harness/cluster/states/testing/random_program.h"

#include <fcntl.h>
#include <sys/stat.h>

#include <array>
#include <format>
#include <fstream>

#include "harness/base/scoped_fd.h"
#include "harness/cluster/disk/byte_range.h"

namespace cleave {
namespace {

/// Returns "" if the call has failed.
std::string ChangeName(uint64_t what, const std::filesystem::path& path,
                       const std::filesystem::path& other) {
  const auto did = [](int result, const char* words) { return result == 0 ? words : ""; };
  const char *const from = path.c_str(), *const to = other.c_str();
  switch (what) {
    case 0: return did(unlink(from), "unlink");
    case 1: return did(link(from, to), "link");
    case 2: return did(renameat2(AT_FDCWD, from, AT_FDCWD, to, RENAME_EXCHANGE), "exchange");
    case 3: return did(mkdir(path.parent_path().c_str(), 0755), "mkdir of the folder of");
    case 4: return did(rmdir(path.parent_path().c_str()), "rmdir of the folder of");
    case 5:
      return did(fsync(ScopedFd(open(path.parent_path().c_str(), O_RDONLY)).get()),
                 "fsync of the folder of");
    default: return did(rename(from, to), "rename");
  }
}

std::string ChangeFile(uint64_t what, const std::filesystem::path& path, char byte,
                       Random& random) {
  const ScopedFd file(open(path.c_str(), O_WRONLY | O_CREAT, 0644));
  const off_t end = lseek(file.get(), 0, SEEK_END), anywhere = random.Between(0, 9000);
  const off_t at = what % 2 == 0 ? end : anywhere, page = anywhere - anywhere % kDiskPage;
  const std::string bytes(random.Between(1, random.Chance(0.5) ? 300 : 5000), byte);
  const auto did = [](auto result, const std::string& words) { return result >= 0 ? words : ""; };
  switch (what) {
    case 0: return did(fsync(file.get()), "fsync");
    case 1: return did(fdatasync(file.get()), "fdatasync");
    case 2: return did(ftruncate(file.get(), anywhere), std::format("truncate to {}", anywhere));
    case 3:
      return did(fallocate(file.get(), FALLOC_FL_PUNCH_HOLE | FALLOC_FL_KEEP_SIZE, page, kDiskPage),
                 std::format("punch at {}", page));
    case 4:
      return did(fallocate(file.get(), 0, 0, page + kDiskPage),
                 std::format("allocate {}", page + kDiskPage));
    default:
      return did(pwrite(file.get(), bytes.data(), bytes.size(), at),
                 std::format("write {} '{}' at {}", bytes.size(), byte, at));
  }
}

}  // namespace

void PlantFiles(const std::filesystem::path& folder) {
  create_directories(folder / "d");
  create_directories(folder / "h");
  std::ofstream(folder / "a") << std::string(5000, 'A');
  std::ofstream(folder / "d/b") << std::string(700, 'B');
  std::ofstream(folder / "d/e") << std::string(4096, 'E');
  create_hard_link(folder / "d/b", folder / "other");
}

std::string PlayRandomProgram(const std::filesystem::path& folder, Random& random,
                              const std::function<void()>& between) {
  constexpr std::array kNames = {"a", "a", "c", "d/b", "d/e", "f/g", "h/i"};
  constexpr uint64_t kOfNames = 9, kOfFiles = 12;
  std::string story;
  for (int left = 1 + static_cast<int>(random.Below(16)); left > 0; --left) {
    const char* const name = kNames[random.Below(kNames.size())];
    const char* const other = kNames[random.Below(kNames.size())];
    const uint64_t what = random.Below(kOfNames + kOfFiles);
    const std::string words = what < kOfNames ? ChangeName(what, folder / name, folder / other)
                                              : ChangeFile(what - kOfNames, folder / name,
                                                           static_cast<char>('a' + left), random);
    if (!words.empty())
      story += std::format("{} {} {}\n", words, name, what < kOfNames ? other : "");
    if (between) between();
  }
  return story;
}

}  // namespace cleave
